package io.ringrift.agent;

import static io.ringrift.agent.HeapSizing.Step.GROW;
import static io.ringrift.agent.HeapSizing.Step.SHRINK;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapSizingTest {
    private final HeapSizing sizing = new HeapSizing();
    private Duration now = Duration.ZERO;
    private long requests;

    @Test
    void aVoterGrowsOnceAndNeverShrinks() {
        assertThat(steps(100, true, HeapSizing.BUSY - 1)).isEmpty();
        assertThat(steps(100, true, HeapSizing.BUSY)).containsExactly(GROW);
        assertThat(steps(100, true, 0)).isEmpty();
        assertThat(steps(100, true, HeapSizing.BUSY)).isEmpty();
    }

    @Test
    void anAgentThatOnlyForwardsShrinksAfterEachLoad() {
        for (int load = 0; load < 2; load++) {
            assertThat(steps(100, false, HeapSizing.BUSY)).containsExactly(GROW);
            assertThat(steps(5, false, 0)).as("a short pause").isEmpty();
            assertThat(steps(100, false, 0)).containsExactly(SHRINK, SHRINK, SHRINK, SHRINK);
        }
    }

    @Test
    void aNewPeerThatCountsFromZeroIsNoLoad() {
        steps(100, true, 10);
        requests = 0;
        assertThat(steps(100, true, 10)).isEmpty();
    }

    private List<HeapSizing.Step> steps(int looks, boolean raft, int requestsPerLook) {
        List<HeapSizing.Step> steps = new ArrayList<>();
        for (int look = 0; look < looks; look++) {
            now = now.plus(HeapSizing.INTERVAL);
            requests += requestsPerLook;
            steps.add(sizing.look(raft, requests, now));
        }
        steps.removeIf(HeapSizing.Step.NONE::equals);
        return steps;
    }
}
