package io.ringrift.operator.agents;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QuickPollsTest {
    private static final ResourceID ONE = new ResourceID("one");
    private static final ResourceID OTHER = new ResourceID("other");
    private static final Set<String> FIVE = Set.of("a", "b", "c", "d", "e");

    private final QuickPolls polls = new QuickPolls();

    @Test
    void clustersTakeTurnsWithinOneBudget() {
        polls.begin(ONE, FIVE, ofMillis(0));
        polls.begin(OTHER, FIVE, ofMillis(0));

        assertThat(polls.next(ofMillis(0)))
                .hasSize(5)
                .allMatch(agent -> agent.cluster().equals(ONE));
        assertThat(polls.next(ofMillis(100))).isEmpty();
        assertThat(polls.next(ofMillis(200)))
                .hasSize(5)
                .allMatch(agent -> agent.cluster().equals(OTHER));
    }

    @Test
    void theyEndWhenTheGatesPassOrTheStepIsStuck() {
        polls.begin(ONE, FIVE, ofMillis(0));
        polls.begin(ONE, FIVE, ofSeconds(9));
        polls.begin(OTHER, FIVE, ofSeconds(9));
        polls.end(OTHER);

        assertThat(polls.next(ofSeconds(10))).isEmpty();
    }
}
