package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.StopStatus;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Overlapping edits of stage, modes, replicas and voters, several at a time, with stops, aborts and returns to earlier specs.
 * An acknowledged key is on a majority of the group's disks, so such a majority must always keep its pods, unless the
 * state is given up. Epochs and lock tokens must rise even then.
 */
class VoterEditsProperties {
    private static final int EDITS = 12;

    @Property(tries = 20, shrinking = ShrinkingMode.OFF)
    void theGroupKeepsItsMajorityAndReachesTheLastSpec(@ForAll long seed) {
        new Walk(new Random(seed)).run();
    }

    @Tag("long")
    @Property(tries = 600, shrinking = ShrinkingMode.OFF)
    void theSameHoldsForManyMoreSeeds(@ForAll long seed) {
        new Walk(new Random(seed)).run();
    }

    private static final class Walk {
        private final Random random;
        private final boolean volumes;
        private final SimulatedOperator operator;
        private final SimulatedFences fences;
        private final List<VoterSpec> specs = new ArrayList<>(List.of(VoterSpec.FIRST));
        private final List<String> trace = new ArrayList<>();

        Walk(Random random) {
            this.random = random;
            this.volumes = random.nextBoolean();
            this.operator = new SimulatedOperator(VoterSpec.FIRST.yaml(volumes));
            this.fences = new SimulatedFences(operator);
        }

        void run() {
            operator.until(() -> {
                fences.check();
                return operator.isSettled();
            });
            try {
                for (int edit = 0; edit < EDITS; edit++) {
                    VoterSpec spec = next();
                    if (random.nextInt(4) == 0) {
                        trace.add(spec.stopped().toString());
                        operator.edit(spec.stopped().yaml(volumes));
                    } else {
                        apply(spec);
                    }
                    for (int steps = random.nextInt(12); steps > 0; steps--) {
                        disturb();
                        operator.step();
                        check();
                    }
                    if (operator.status().hasStopPhase(StopStatus.BLOCKED)
                            && operator.cluster.wantsStop()
                            && random.nextBoolean()) {
                        giveUpState();
                    }
                }
                converge();
            } catch (AssertionError e) {
                throw new AssertionError("volumes: " + volumes + "\n" + String.join("\n", trace), e);
            }
        }

        private void giveUpState() {
            trace.add("the state is given up");
            operator.giveUpState();
            operator.until(() -> {
                fences.check();
                return operator.world.pods.isEmpty();
            });
            // The walk's other checks need a state that must be kept.
            converge();
        }

        private void converge() {
            operator.cluster.getMetadata().setAnnotations(Map.of(RolloutAnnotation.NAME, "promote"));
            apply(specs.getLast().at(4).withModes(false, false));
            operator.until(() -> {
                check();
                return operator.isSettled() && operator.world.group.equals(Set.copyOf(operator.cluster.voterNames()));
            });
            assertThat(operator.world.queueIsOn()).isTrue();
        }

        private void disturb() {
            operator.slow = random.nextBoolean();
            boolean abort = random.nextInt(40) == 0;
            operator.cluster.getMetadata().setAnnotations(abort ? Map.of(RolloutAnnotation.NAME, "abort") : Map.of());
            if (random.nextInt(20) == 0) {
                operator.restart();
            }
        }

        private void check() {
            var rollout = operator.status().rollout();
            String line = "  group %s, voters %s to %s: %s"
                    .formatted(operator.world.group, rollout.voters(), rollout.nextVoters(), rollout.message());
            if (!line.equals(trace.getLast())) {
                trace.add(line);
            }
            operator.world.assertStateCanComeBack();
            fences.check();
            assertThat(rollout.failedSince())
                    .as("a step has failed without a fault")
                    .isNull();
            assertThat(operator.events).doesNotContain("DataLoss");
        }

        private void apply(VoterSpec spec) {
            specs.add(spec);
            trace.add(spec.toString());
            operator.edit(spec.yaml(volumes));
        }

        private VoterSpec next() {
            VoterSpec spec = switch (random.nextInt(6)) {
                case 0 -> specs.get(Math.max(0, specs.size() - 2));
                case 1 -> specs.get(random.nextInt(specs.size()));
                case 2 -> specs.getLast();
                default -> withOtherVoters(specs.getLast());
            };
            return switch (random.nextInt(6)) {
                case 0 -> spec.at(random.nextInt(4));
                case 1 -> spec.at(4).withModes(false, false);
                case 2 -> spec.withModes(random.nextBoolean(), random.nextBoolean());
                default -> spec;
            };
        }

        private VoterSpec withOtherVoters(VoterSpec spec) {
            int replicas = random.nextBoolean() ? spec.replicas() : 1 + random.nextInt(7);
            int count = 1 + 2 * random.nextInt((replicas + 1) / 2);
            String voters = switch (random.nextInt(4)) {
                case 0 -> "";
                case 1 -> "voters: " + count;
                default -> VoterSpec.names(random.ints(0, replicas).distinct().limit(count));
            };
            return new VoterSpec(spec.stage(), replicas, voters, spec.shadow(), spec.bully());
        }
    }
}
