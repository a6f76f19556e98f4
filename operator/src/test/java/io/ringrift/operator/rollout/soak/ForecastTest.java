package io.ringrift.operator.rollout.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.ForecastStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.RolloutStatusBuilder;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Incident;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForecastTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final String SHADOWS = "{stage: 0, membership: {shadow: true}, consensus: {shadow: true}}";
    private static final List<Incident> REPORTED = List.of(
            new Incident("declared-dead", "demo-1", true, START.plusSeconds(10)),
            new Incident("declared-dead", "demo-1", true, START.plusSeconds(11)),
            new Incident("leadership-lost", "demo-1", true, START.plusSeconds(11)),
            new Incident("leadership-lost", "demo-0", false, START.plusSeconds(30)),
            new Incident("declared-dead", "demo-2", true, START.plusSeconds(40)));

    private RolloutStatus rollout = RolloutStatusBuilder.builder().build();

    @Test
    void eachIncidentInTheShadowCountsOnceUntilAProfileChanges() {
        look(SHADOWS, 0, 0);
        look(SHADOWS, 0, 50);
        assertThat(look(SHADOWS, 0, 60).counts())
                .extracting(count -> count.kind() + " " + count.count() + " " + count.member())
                .containsExactly("declared-dead 2 demo-2", "leadership-lost 1 demo-1");

        String patient = SHADOWS.replaceFirst("shadow: true", "shadow: true, profile: low-bandwidth");
        look(patient, 0, 70);
        assertThat(look(patient, 0, 80).counts()).isEmpty();
    }

    @Test
    void aProtocolThatDecidesHasNoForecast() {
        assertThat(look("{stage: 0}", 0, 0)).isNull();
        assertThat(look(SHADOWS, 2, 0).swimProfile()).isNull();
        assertThat(look(SHADOWS, 3, 0)).isNull();
    }

    private ForecastStatus look(String spec, int stage, int second) {
        var input = new SoakInput(REPORTED, List.of(), 5, PodsState.SETTLED);
        rollout = rollout.withForecast(
                Forecast.next(rollout, Clusters.cluster(spec).getSpec(), stage, input, START.plusSeconds(second)));
        return rollout.forecast();
    }
}
