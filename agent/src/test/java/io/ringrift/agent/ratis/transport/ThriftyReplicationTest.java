package io.ringrift.agent.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ThriftyReplicationTest {
    private static final long MS = 1_000_000;

    private final ThriftyReplication thriftyReplication = new ThriftyReplication();

    @Test
    void ofTwoEqualFollowersTheOneThatStandsFirstGetsEntriesAtOnce() {
        var c = answering("c", 1);
        var b = answering("b", 1);
        assertThat(b.delayNanos(2 * MS)).isZero();
        assertThat(c.delayNanos(2 * MS)).isEqualTo(8 * MS);
    }

    @Test
    void aMajorityOfFiveTakesTwoFollowers() {
        assertThat(List.of(answering("b", 1), answering("c", 1), answering("d", 1), answering("e", 1)))
                .map(follower -> follower.delayNanos(2 * MS))
                .containsExactly(0L, 0L, 8 * MS, 8 * MS);
    }

    @Test
    void anEntryAfterAPauseGoesToEverybody() {
        answering("b", 1);
        assertThat(answering("c", 1).delayNanos(10 * MS)).isZero();
    }

    @Test
    void nobodyWaitsBehindAFollowerInAFarZone() {
        assertThat(List.of(answering("b", 3), answering("c", 1)))
                .allMatch(follower -> follower.delayNanos(4 * MS) == 0);
    }

    @Test
    void nobodyWaitsBehindAFollowerThatStallsFailsOrLeaves() {
        var b = answering("b", 1);
        var c = answering("c", 1);
        b.sent(2 * MS);
        assertThat(c.delayNanos(3 * MS)).isPositive();
        assertThat(c.delayNanos(5 * MS)).isZero();
        b.missed();
        assertThat(c.delayNanos(6 * MS)).isZero();
        b.sent(6 * MS);
        b.stored(1, 7 * MS);
        assertThat(c.delayNanos(7 * MS)).isPositive();
        b.leave();
        assertThat(c.delayNanos(7 * MS)).isZero();
    }

    @Test
    void aFollowerThatRefusedEntriesIsNotHeldBack() {
        answering("b", 1);
        var c = answering("c", 1);
        c.missed();
        assertThat(c.delayNanos(2 * MS)).isZero();
    }

    @Test
    void collectedEntriesDoNotHideThatTheFirstFollowerHasBecomeSlower() {
        var b = answering("b", 1);
        var c = answering("c", 1);
        for (long at = 10 * MS; at <= 200 * MS; at += 10 * MS) {
            c.sent(at);
            c.stored(10, at + 4 * MS);
        }
        b.sent(200 * MS);
        b.stored(1, 204 * MS);
        assertThat(c.delayNanos(205 * MS)).isZero();
    }

    /** One that was sent an entry at moment 0. */
    private ThriftyReplication.Follower answering(String nodeId, long millis) {
        ThriftyReplication.Follower follower = thriftyReplication.follower(nodeId);
        follower.join();
        follower.sent(0);
        follower.stored(1, millis * MS);
        return follower;
    }
}
