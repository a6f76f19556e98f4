package io.ringrift.operator.disruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.disruption.DisruptionPlan.Effects;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.observation.PodObservationBuilder;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisruptionPlanTest {
    private static final StuckPods STUCK = new StuckPods(
            List.of(PodObservationBuilder.builder().name("never-ready").build()),
            List.of(PodObservationBuilder.builder().name("crashing").build()));

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 1", "true, true, 0"})
    void stuckPodsAreNotEvictedWhileTheTemplateChanges(boolean injects, boolean allowed, int evicted) {
        List<StuckPods> handled = new ArrayList<>();
        InvocationHandler effects = (self, method, arguments) -> switch (method.getName()) {
            case "inject" -> allowed;
            case "evictStuck" -> handled.add((StuckPods) arguments[0]);
            default -> false;
        };

        plan(injects).applyTo((Effects)
                Proxy.newProxyInstance(Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, effects));

        assertThat(handled).singleElement().satisfies(pods -> {
            assertThat(pods.neverReady()).hasSize(evicted);
            assertThat(pods.crashing()).isEqualTo(STUCK.crashing());
        });
    }

    private static DisruptionPlan plan(boolean injects) {
        return new DisruptionPlan(
                null,
                DrainPlan.NONE,
                false,
                null,
                true,
                Optional.empty(),
                injects ? Optional.of(new Injection.Apply(new StatefulSet(), new StatefulSet())) : Optional.empty(),
                Optional.of(STUCK),
                List.of(),
                null,
                List.of(),
                Optional.empty());
    }
}
