package io.ringrift.agent.membership.polling;

import static io.ringrift.agent.time.Durations.max;
import static io.ringrift.agent.time.Durations.min;

import io.ringrift.agent.config.AgentConfig.HttpPolling;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.membership.pacing.ConnectionPacer;
import io.ringrift.agent.membership.pacing.ConnectionPacer.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when each peer is polled. In a small cluster that is once an interval. A large cluster avoids bursts, and
 * halves its polls and connections: a poll and its answer show that both ends live, so one member of each pair polls,
 * and the other does so only if it has heard nothing. Pure; not thread-safe.
 */
final class PollSchedule {
    /** Multiples of the golden ratio spread any number of peers evenly over the interval. */
    private static final double GOLDEN_RATIO = 0.6180339887498949;

    private static final Comparator<Map.Entry<String, Watch>> LONGEST_DUE_FIRST = Comparator.comparing(
                    (Map.Entry<String, Watch> entry) -> entry.getValue().nextPoll)
            .thenComparing(entry -> entry.getValue().phase);

    private final String self;
    private final ConnectionPacer pacer;
    private final Set<Lane> blocked = EnumSet.noneOf(Lane.class);
    private long ordinal;

    PollSchedule(String self, ConnectionPacer pacer) {
        this.self = self;
        this.pacer = pacer;
        // Members list their peers in the same order. Without an offset, all would poll the same one at the same time.
        this.ordinal = Math.floorMod(self.hashCode(), 1 << 16);
    }

    /** Where in the interval the next new peer is polled. */
    Duration nextPhase(HttpPolling polling) {
        double fraction = (++ordinal * GOLDEN_RATIO) % 1.0;
        return Duration.ofNanos((long) (polling.interval().toNanos() * fraction));
    }

    /** Returns the peers to poll now, and holds back those for which the pacer has no room. */
    List<String> takeDue(Map<String, Watch> watches, Set<String> spared, HttpPolling polling, Duration now) {
        List<Map.Entry<String, Watch>> due = new ArrayList<>();
        for (Map.Entry<String, Watch> entry : watches.entrySet()) {
            Watch watch = entry.getValue();
            if (watch.nextPoll.compareTo(now) <= 0
                    && (!spared.contains(entry.getKey()) || (watch.awaitsFirstPoll && isLarge()))) {
                due.add(entry);
            }
        }
        if (isLarge()) {
            // Peers that did not answer last time come last, so the dead delay nobody.
            due.sort(Comparator.comparing((Map.Entry<String, Watch> entry) -> pacer.isSilent(entry.getKey()))
                    .thenComparing(LONGEST_DUE_FIRST));
        }
        blocked.clear();
        List<String> admitted = new ArrayList<>();
        for (Map.Entry<String, Watch> entry : due) {
            Watch watch = entry.getValue();
            Lane lane = watch.awaitsFirstPoll ? Lane.FIRST_POLL : pacer.pollLane(entry.getKey(), now);
            if (pacer.admit(entry.getKey(), lane, now)) {
                watch.polled(polling, now);
                watch.awaitsDecidingPoll = isLarge() && watch.doubtedSince.isPresent();
                admitted.add(entry.getKey());
            } else {
                watch.hold(now);
                blocked.add(lane);
            }
        }
        return admitted;
    }

    /** A poll that was due had no address to go to, so no answer will come. */
    void notSent(String nodeId, Watch watch, Duration now) {
        watch.awaitsDecidingPoll = false;
        pacer.failed(nodeId, now);
    }

    /**
     * Plans the poll of a run that is heard for the first time. Each run needs one message that is addressed to it, and the
     * first poll cannot be. In a small cluster the peer polls in return. In a large one the asker polls again, because its
     * connection is open already.
     */
    void firstHeard(Watch watch, boolean asked, Duration now) {
        if (isLarge()) {
            watch.awaitsFirstPoll = !asked;
            watch.polledBefore = asked;
        }
        boolean pollsNow = isLarge() ? !asked : asked;
        if (pollsNow) {
            watch.nextPoll = now;
        }
    }

    /** Postpones the poll of a peer that has just shown that it lives. */
    void heard(String nodeId, Watch watch, boolean asked, HttpPolling polling, Duration now) {
        if (!isLarge() || watch.awaitsFirstPoll || watch.doubtedSince.isPresent()) {
            return;
        }
        if (!pollsFirst(nodeId)) {
            watch.nextPoll = now.plus(polling.interval()).plus(grace(polling));
        } else if (asked) {
            watch.nextPoll = now.plus(polling.interval());
        }
    }

    /** Plans the first poll of a peer that another detector has watched so far. */
    void resume(String nodeId, Watch watch, HttpPolling polling, Duration now) {
        boolean isUrgent = watch.awaitsFirstPoll
                || watch.doubtedSince.isPresent()
                || !watch.state.equals(Optional.of(MemberState.ALIVE));
        if (isLarge() && !isUrgent) {
            Duration wait =
                    pollsFirst(nodeId) ? watch.phase : polling.interval().plus(grace(polling));
            watch.nextPoll = max(watch.nextPoll, now.plus(wait));
        }
    }

    boolean isLarge() {
        return pacer.paces(Lane.POLL);
    }

    /** Whether a poll that was held back could be sent now. */
    boolean hasRoom(Duration now) {
        return blocked.stream().anyMatch(lane -> pacer.hasRoom(lane, now));
    }

    /** When polls that were held back are tried again, if no answer comes before. */
    Optional<Duration> retryAt() {
        return blocked.stream()
                .map(lane -> pacer.retryAt(lane).orElse(Duration.ZERO))
                .min(Duration::compareTo);
    }

    /** Both members of a pair get opposite results, and each polls about half of its peers first. */
    private boolean pollsFirst(String nodeId) {
        boolean even = ((self.hashCode() + nodeId.hashCode()) & 1) == 0;
        return even == (self.compareTo(nodeId) < 0);
    }

    /** How long the other member's poll may be late. It leaves time for a poll from here before suspicion begins. */
    private static Duration grace(HttpPolling polling) {
        return min(polling.interval(), polling.suspectAfter().minus(polling.interval()))
                .dividedBy(2);
    }
}
