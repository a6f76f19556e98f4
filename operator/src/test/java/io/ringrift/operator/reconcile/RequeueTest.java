package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulated operator takes its steps unasked, but the real one has to ask for each that no event brings. */
class RequeueTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            at rest                | 3 | 10 |          | storage: {size: 1Gi}
            a stop was recorded    | 0 | 1  | PT0.025S | storage: {size: 1Gi}
            a stop waits for a job | 0 | 10 | PT3S     | storage: {size: 1Gi}, work: {finishWithin: 1h}
            a stop is blocked      | 0 | 10 |          | ''
            stopped                | 0 | 10 |          | storage: {size: 1Gi}
            """)
    void theNextReconciliationIsDue(String when, int replicas, int steps, Duration due, String fields) {
        var operator = new SimulatedOperator(spec(3, fields));
        operator.until(operator::isSettled);
        operator.world.start("demo-0", Duration.ofHours(1));

        operator.edit(spec(replicas, fields));
        operator.steps(steps);

        assertThat(operator.recheck.get()).as(when).isEqualTo(Optional.ofNullable(due));
    }

    private static String spec(int replicas, String fields) {
        return "{stage: 4, replicas: %d, rollout: {soak: 0s, verify: 1s}, %s}".formatted(replicas, fields);
    }
}
