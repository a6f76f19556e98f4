package io.ringrift.agent.handover;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tells whether a program is alive, from the tasks of all its processes. */
final class TaskGroup {
    /** A server replaces a worker in this time, and the next leader could not start an unfenced function sooner. */
    private static final Duration RETURN = Duration.ofSeconds(3);

    /** A process that still has its connection may only be stalled. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    /** A client asks twice a second. */
    private static final Duration PROMPT = Duration.ofSeconds(2);

    /** Some clients open a new connection for each request. */
    private static final Duration RECONNECT = Duration.ofSeconds(1);

    private static final int CRASH_LOOP = 4;
    private static final Duration CRASHES_COUNT_FOR = Duration.ofMinutes(1);

    private final Map<String, Heard> tasks = new HashMap<>();
    private final Deque<Duration> crashes = new ArrayDeque<>();
    private String name = "";
    private Duration aliveSince;

    /** The task that left last. */
    private Optional<Exit> exit = Optional.empty();

    private record Heard(Renewal renewal, Duration at) {}

    private record Exit(String task, TaskEnd end, boolean released, Duration at) {}

    TaskGroup(Duration now) {
        aliveSince = now;
    }

    String name() {
        return name;
    }

    void rename(String to) {
        name = to;
    }

    int size() {
        return tasks.size();
    }

    boolean knows(String task) {
        return tasks.containsKey(task) || exitOf(task).isPresent();
    }

    void heard(Renewal renewal, Duration now) {
        // A release can overtake the last renewal.
        if (exitOf(renewal.task()).filter(Exit::released).isPresent()) {
            return;
        }
        if (tasks.isEmpty()) {
            exit.ifPresent(last -> returned(last, renewal.task(), now));
        }
        tasks.put(renewal.task(), new Heard(renewal, now));
    }

    private void returned(Exit last, String task, Duration now) {
        boolean restarted = !last.task.equals(task) && last.end != TaskEnd.FINISHED;
        if (restarted || now.compareTo(endsAt()) >= 0) {
            aliveSince = now;
        }
        if (restarted) {
            crashes.addLast(now);
        }
        if (crashes.size() > CRASH_LOOP) {
            crashes.removeFirst();
        }
    }

    void released(String task, TaskEnd end, Duration now) {
        tasks.remove(task);
        exit = Optional.of(new Exit(task, end, true, now));
    }

    void closed(Object connection, Duration now) {
        tasks.values().stream()
                .filter(heard -> heard.renewal.connection().equals(connection))
                .toList()
                .forEach(heard -> died(heard, now));
    }

    void tick(boolean leads, Duration now) {
        tasks.values().stream()
                .filter(heard -> now.minus(heard.at).compareTo(SILENCE) >= 0)
                .toList()
                .forEach(heard -> died(heard, now.minus(RETURN)));
        // A client also replaces its task when its agent stops leading, which is no crash.
        crashes.removeIf(at -> !leads || now.minus(at).compareTo(CRASHES_COUNT_FOR) > 0);
    }

    private void died(Heard heard, Duration at) {
        tasks.remove(heard.renewal.task());
        exit = Optional.of(new Exit(heard.renewal.task(), TaskEnd.DIED, false, at));
    }

    /** When the program has ended, if it has no task and none returns. */
    Duration endsAt() {
        return exit.map(last -> last.at.plus(RETURN)).orElse(Duration.ZERO);
    }

    /** Empty while the program is alive, or may still return. */
    Optional<TaskEnd> end(Duration now) {
        if (crashes.size() >= CRASH_LOOP || tasks.values().stream().anyMatch(heard -> heard.renewal.failing())) {
            return Optional.of(TaskEnd.FAILED);
        }
        return exit.filter(_ -> tasks.isEmpty() && now.compareTo(endsAt()) >= 0).map(Exit::end);
    }

    /** This is stricter than being alive, so that programs which end or start together move no leader. */
    boolean couldTakeOver(Duration now) {
        boolean isPresent = tasks.isEmpty()
                ? exit.filter(last -> now.minus(last.at).compareTo(RECONNECT) < 0)
                        .isPresent()
                : tasks.values().stream().anyMatch(heard -> now.minus(heard.at).compareTo(PROMPT) < 0);
        return isPresent && end(now).isEmpty() && now.minus(aliveSince).compareTo(PROMPT) >= 0;
    }

    private Optional<Exit> exitOf(String task) {
        return exit.filter(last -> last.task.equals(task));
    }
}
