package io.ringrift.agent.succession;

import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The clients of this agent that run a function while it leads. A client uses a new task id for each start. */
final class LeadTasks {
    static final int LIMIT = 256;

    /** A live client asks twice a second. */
    private static final Duration FORGET_AFTER = Duration.ofSeconds(10);

    private final Map<String, Task> tasks = new HashMap<>();

    /** When a client that will never report the end of its function was last heard. */
    private Optional<Duration> untrackedHeard = Optional.empty();

    private Optional<Duration> shortestGrace = Optional.empty();

    /** The first answer that told a task that this agent leads. From then on, its function may be running. */
    record Grant(long epoch, Duration at) {}

    static final class Task {
        /** The end of the id, after its last dot, which is the same for all tasks of one process. */
        final String process;

        final Duration firstHeard;
        Duration lastHeard;
        Duration grace = Duration.ZERO;
        Optional<String> name = Optional.empty();

        /** Until then its function may be running, so no other task with its name may lead. */
        Duration holdsNameUntil = Duration.ZERO;

        Optional<Grant> grant = Optional.empty();
        Optional<Succession.Answer> lastAnswer = Optional.empty();

        /** It stays in the table for a while, so that a request that was overtaken by the release grants nothing. */
        boolean released;

        private Task(String id, Duration now) {
            process = id.substring(id.lastIndexOf('.') + 1);
            firstHeard = now;
            lastHeard = now;
        }

        boolean holdsName(Duration now) {
            return name.isPresent() && !released && now.compareTo(holdsNameUntil) < 0;
        }
    }

    /** Returns false if the table is full. */
    boolean renew(String id, Optional<String> name, Duration grace, Duration now) {
        Optional<Task> renewed = admit(id, now);
        renewed.ifPresent(task -> {
            task.lastHeard = now;
            task.name = name;
            task.grace = grace;
            shortestGrace = Optional.of(Durations.min(grace, shortestGrace.orElse(grace)));
        });
        return renewed.isPresent();
    }

    /** Whether the task is known, or half of the table is free. */
    boolean hasSpareRoomFor(String id, Duration now) {
        return hasRoomFor(id, LIMIT / 2, now);
    }

    void release(String id, Duration now) {
        admit(id, now).ifPresent(task -> task.released = true);
    }

    void heardUntracked(Duration at) {
        untrackedHeard = Optional.of(Durations.max(at, untrackedHeard.orElse(at)));
    }

    /** Empty if the task is unknown or released. */
    Optional<Task> find(String id) {
        return Optional.ofNullable(tasks.get(id)).filter(task -> !task.released);
    }

    /** The other unreleased tasks with the same name, or without one if this task has none. */
    Stream<Task> withSameName(Task task) {
        return tasks.values().stream()
                .filter(other -> !other.equals(task) && !other.released && other.name.equals(task.name));
    }

    /** Zero if no client has named one. */
    Duration shortestGrace() {
        return shortestGrace.orElse(Duration.ZERO);
    }

    /** When any client whose function may be running was last heard. Of the tasks, only those with such a grant count. */
    Optional<Duration> lastHeard(Predicate<Grant> counts) {
        return Stream.concat(untrackedHeard.stream(), lastHeardTask(counts).stream())
                .max(Duration::compareTo);
    }

    /** The same without the untracked clients. */
    Optional<Duration> lastHeardTask(Predicate<Grant> counts) {
        return tasks.values().stream()
                .filter(task -> !task.released && task.grant.filter(counts).isPresent())
                .map(task -> task.lastHeard)
                .max(Duration::compareTo);
    }

    private Optional<Task> admit(String id, Duration now) {
        return hasRoomFor(id, LIMIT, now)
                ? Optional.of(tasks.computeIfAbsent(id, _ -> new Task(id, now)))
                : Optional.empty();
    }

    private boolean hasRoomFor(String id, int limit, Duration now) {
        if (tasks.containsKey(id)) {
            return true;
        }
        forgetSilent(now);
        return tasks.size() < limit;
    }

    private void forgetSilent(Duration now) {
        for (var iterator = tasks.values().iterator(); iterator.hasNext(); ) {
            Task task = iterator.next();
            if (now.minus(task.lastHeard).compareTo(FORGET_AFTER) >= 0 && !task.holdsName(now)) {
                iterator.remove();
                if (!task.released && task.grant.isPresent()) {
                    heardUntracked(task.lastHeard);
                }
            }
        }
    }
}
