package io.ringrift.agent.raft;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.failover.AdaptiveElectionTimeout;
import java.time.Duration;

/**
 * The times of a latency profile. A follower that hears nothing stands after {@code min} to {@code max}, counted from its last look, so a
 * silent leader is noticed within twice {@code max}.
 *
 * @param min shortest election timeout; voters refuse to vote for so long after they heard a leader
 * @param max longest election timeout
 * @param lease how long a leader may act after the sending of what a majority of voters answered
 * @param alwaysTolerated a shorter silence neither starts an election nor makes the leader step down
 * @param longestBorne how long a silence is borne at most where voters are known to hear each other late ({@link AdaptiveElectionTimeout}); zero: the timeouts are fixed
 */
public record RaftTimes(Duration min, Duration max, Duration lease, Duration alwaysTolerated, Duration longestBorne) {
    /** Voters assume this of a lease that they do not know, so no later version may exceed it. */
    public static final Duration LONGEST_LEASE = Duration.ofMillis(400);

    /** What a profile stands for. */
    public static RaftTimes of(RaftProfile profile) {
        return switch (profile) {
            case DEFAULT -> millis(75, 60, 0, 1_000);
            case STEADY -> millis(150, 120, 0, 0);
            case THROTTLED -> millis(500, 400, 0, 0);
            // TCP's back-off turns a cut of 1 s into a silence of 1.7 s.
            case PATIENT -> millis(150, 400, 2_200, 2_200);
        };
    }

    private static RaftTimes millis(long min, long lease, long alwaysTolerated, long longestBorne) {
        return new RaftTimes(
                Duration.ofMillis(min),
                Duration.ofMillis(2 * min),
                Duration.ofMillis(lease),
                Duration.ofMillis(alwaysTolerated),
                Duration.ofMillis(longestBorne));
    }
}
