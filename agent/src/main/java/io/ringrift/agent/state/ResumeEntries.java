package io.ringrift.agent.state;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.work.Resumption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The entries with which a leader begins after a suspension. They give each claim a grace period. The state renews all
 * leases after an ordinary change of leader and after an overdue deadline, which would cut that period to one heartbeat.
 * Released entry kinds cannot change, so the leader avoids both.
 */
public final class ResumeEntries {
    private ResumeEntries() {}

    /** Whether a claim still has its grace period, so that a new leader must resume the queue again. */
    public static boolean areNeededAgain(ReplicatedState state, long nowMillis) {
        return shortLeases(state)
                .anyMatch(item ->
                        item.timeline().restored() && item.deadlineMillis() > nowMillis + item.heartbeatMillis());
    }

    /** The entries to propose, each after the one before is applied. */
    public static List<byte[]> of(ReplicatedState state, long epoch, String leader, long nowMillis) {
        long now = Math.max(nowMillis, state.nowMillis() + 1);
        // Raft's leaders have even epochs, so nobody acts under this one.
        long unused = epoch - 1;
        if (shortLeases(state).findAny().isEmpty() || unused <= state.epoch()) {
            return List.of(ReplicatedState.resume(epoch, leader, now));
        }
        // The first entry protects the claims, the second ends what is overdue, and the third restores the grace
        // period.
        return List.of(
                ReplicatedState.resume(unused, state.holder().orElse(leader), now),
                ReplicatedState.batch(unused, now, List.of()),
                ReplicatedState.resume(epoch, leader, now + 1));
    }

    private static Stream<WorkItem> shortLeases(ReplicatedState state) {
        return state.work().held().stream()
                .filter(item -> item.heartbeatMillis() > 0 && item.heartbeatMillis() < Resumption.GRACE_MILLIS);
    }
}
