package io.ringrift.agent.handover;

import io.ringrift.agent.succession.Succession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The programs of this pod that lead with a task. All tasks with one name are one program. */
final class LiveTasks {
    private final List<TaskGroup> groups = new ArrayList<>();

    void heard(Renewal renewal, Duration now) {
        Optional<TaskGroup> group = find(renewal.task());
        if (group.isEmpty() && groups.stream().mapToInt(TaskGroup::size).sum() >= Succession.TASK_LIMIT) {
            return;
        }
        String name = renewal.name().orElse(renewal.task());
        group.orElseGet(() -> groupFor(name, now)).heard(renewal, now);
    }

    void released(String task, TaskEnd end, Duration now) {
        find(task).ifPresent(group -> group.released(task, end, now));
    }

    void closed(Object connection, Duration now) {
        groups.forEach(group -> group.closed(connection, now));
    }

    /** @param leads whether this agent leads */
    void tick(boolean leads, Duration now) {
        groups.forEach(group -> group.tick(leads, now));
    }

    int count(Predicate<TaskGroup> which) {
        return (int) groups.stream().filter(which).count();
    }

    private Optional<TaskGroup> find(String task) {
        return groups.stream().filter(group -> group.knows(task)).findFirst();
    }

    /** A release may rename a program, so a new name replaces the one that has been away the longest. */
    private TaskGroup groupFor(String name, Duration now) {
        TaskGroup group = groups.stream()
                .filter(known -> known.name().equals(name))
                .findFirst()
                .or(() ->
                        groups.stream().filter(known -> known.size() == 0).min(Comparator.comparing(TaskGroup::endsAt)))
                .orElseGet(() -> {
                    groups.add(new TaskGroup(now));
                    return groups.getLast();
                });
        group.rename(name);
        return group;
    }
}
