package io.ringrift.agent.gateway.leader;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OverdueForwardsTest {
    private final OverdueForwards forwards = new OverdueForwards();

    @Test
    void aNearbyMemberNeverSearches() {
        answerTakes(3);
        forwards.sent(2, ofSeconds(1));

        assertThat(forwards.searchAt(2, ofSeconds(2))).isEmpty();
    }

    @Test
    void aDistantMemberSearchesForAWhileOnceTheFirstRequestIsOverdue() {
        answerTakes(140);
        assertThat(forwards.searchAt(2, ofMillis(900))).isEmpty();

        forwards.sent(2, ofSeconds(1));
        forwards.failed();
        forwards.sent(2, ofMillis(1_100));

        assertThat(forwards.searchAt(2, ofMillis(1_100))).contains(ofMillis(1_240));
        assertThat(forwards.searchAt(2, ofMillis(4_240))).isEmpty();
    }

    @Test
    void aLeaderThatKeepsAnsweringIsNeverOverdue() {
        answerTakes(140);
        forwards.sent(2, ofSeconds(1));
        for (long now = 1_140; now < 20_000; now += 140) {
            forwards.sent(2, ofMillis(now));
            forwards.answered(ofMillis(now - 140), ofMillis(now));
            assertThat(forwards.searchAt(2, ofMillis(now))).contains(ofMillis(now + 240));
        }
    }

    @Test
    void aNewLeaderEndsTheSearchAndGetsItsOwnTime() {
        answerTakes(140);
        forwards.sent(2, ofSeconds(1));
        assertThat(forwards.searchAt(4, ofMillis(1_500))).isEmpty();

        forwards.sent(4, ofMillis(1_500));
        assertThat(forwards.searchAt(4, ofMillis(1_500))).contains(ofMillis(1_740));
    }

    private void answerTakes(long millis) {
        forwards.sent(2, ofMillis(0));
        forwards.answered(ofMillis(0), ofMillis(millis));
    }
}
