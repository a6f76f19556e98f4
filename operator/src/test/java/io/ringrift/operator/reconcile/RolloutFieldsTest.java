package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.ringrift.operator.api.RolloutSpec;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each field of {@code spec.rollout} has its effect, from the YAML to the agents' configuration and the status. */
class RolloutFieldsTest {
    /** These need servers, so WiringIT has their rows. */
    private static final Set<String> REMOTE = Set.of("hooks", "prometheus");

    private SimulatedOperator operator;
    private String rollout;

    static Stream<String> fields() {
        return Stream.of(RolloutSpec.class.getRecordComponents())
                .map(RecordComponent::getName)
                .filter(field -> !REMOTE.contains(field));
    }

    /** The simulation takes steps of 5 s, so a time may be a few of them longer. */
    @ParameterizedTest
    @MethodSource("fields")
    void theFieldHasItsEffect(String field) {
        switch (field) {
            case "soak" -> {
                start("soak: 4m");
                assertThat(secondsUntil(() -> switched() > 0)).isLessThan(15L);
                operator.until(operator::isSettled);
                operator.edit(spec(2));
                operator.steps(1);
                assertThat(operator.condition("Soaked").getMessage()).contains("spec.rollout.soak", "promote");
                assertThat(secondsUntil(() -> operator.status().rollout().direction() != null))
                        .isBetween(215L, 255L);
            }
            case "verify" -> {
                start("soak: 0s, verify: 2m");
                operator.until(() -> switched() == 1);
                assertThat(secondsUntil(() -> switched() > 1)).isBetween(120L, 135L);
            }
            case "steps" -> {
                start("soak: 0s, steps: ['2', '80%']");
                Set<Long> counts = new LinkedHashSet<>();
                operator.until(() -> counts.add(switched()) && switched() == 5);
                assertThat(counts).filteredOn(count -> count > 0).containsExactly(2L, 4L, 5L);
            }
            case "progressDeadline" -> {
                start("soak: 0s, progressDeadline: 3m");
                operator.until(() -> switched() == 1);
                assertThat(secondsUntil(this::failsWithoutAcknowledgements)).isBetween(180L, 195L);
            }
            case "automaticRollback" -> {
                assertThat(switchedAfterAFailure("automaticRollback: true")).isZero();
                assertThat(switchedAfterAFailure("automaticRollback: false")).isOne();
            }
            case "returnWithin" -> {
                assertThat(firstStepOfAReturnAfterAMinute("returnWithin: 2m")).isEqualTo(5);
                assertThat(firstStepOfAReturnAfterAMinute("returnWithin: 40s")).isOne();
            }
            case "maxIncidents" -> {
                assertThat(soakRestartAfterACrash("maxIncidents: 1")).isNull();
                assertThat(soakRestartAfterACrash("maxIncidents: 0")).contains("1 incident", "demo-3");
            }
            default -> fail("spec.rollout.%s needs a case in this test", field);
        }
    }

    private long switchedAfterAFailure(String field) {
        start("soak: 0s, progressDeadline: 1m, " + field);
        operator.until(() -> switched() == 1);
        operator.until(this::failsWithoutAcknowledgements);
        return switched();
    }

    private long firstStepOfAReturnAfterAMinute(String field) {
        start("soak: 0s, verify: 5s, " + field);
        operator.until(operator::isSettled);
        operator.edit(spec(0));
        operator.steps(12);
        operator.edit(spec(1));
        operator.until(() -> switched() > 0);
        return switched();
    }

    private String soakRestartAfterACrash(String field) {
        start("soak: 1h, " + field);
        operator.until(operator::isSettled);
        // An incident soon after a pod's start would count as planned.
        operator.world.now = operator.world.now.plus(Duration.ofMinutes(10));
        operator.world
                .pods
                .get("demo-3")
                .getStatus()
                .getInitContainerStatuses()
                .getFirst()
                .setLastState(new ContainerStateBuilder()
                        .withNewTerminated()
                        .withExitCode(1)
                        .withFinishedAt(operator.world.now.toString())
                        .endTerminated()
                        .build());
        operator.steps(12);
        return operator.status().rollout().soakRestarted();
    }

    /** Takes back what the agents were just told, and returns whether the roll-out has failed. */
    private boolean failsWithoutAcknowledgements() {
        operator.world.agents.replaceAll((_, agent) -> new SimulatedCluster.Running(1, agent.modes(), agent.voters()));
        return operator.status().rollout().message().contains("no progress within");
    }

    /** Settles at stage 0, and asks for stage 1. */
    private void start(String fields) {
        rollout = fields;
        operator = new SimulatedOperator(spec(0));
        operator.until(operator::isSettled);
        operator.edit(spec(1));
    }

    private String spec(int stage) {
        return "{stage: %d, replicas: 5, rollout: {%s}}".formatted(stage, rollout);
    }

    private long switched() {
        return operator.world.agents.values().stream()
                .filter(agent -> agent.modes().swimEnabled())
                .count();
    }

    private long secondsUntil(BooleanSupplier done) {
        Instant began = operator.world.now;
        operator.until(done);
        return Duration.between(began, operator.world.now).toSeconds();
    }
}
