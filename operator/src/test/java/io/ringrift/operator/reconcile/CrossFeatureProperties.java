package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Random edits of stage, modes, template, image and replicas, with drains, a pool, jobs and operator restarts. */
class CrossFeatureProperties {
    private static final Duration FINISH_WITHIN = Duration.ofMinutes(2);
    private static final int STEPS = 120;
    private static final Pattern DEADLINE = Pattern.compile("(demo-\\d+) [a-z ]+ until (\\S+Z)");

    @Property(tries = 25, shrinking = ShrinkingMode.OFF)
    void noStateIsDestroyedNoJobIsStoppedEarlyAndEveryWaitEndsOrIsExplained(@ForAll long seed) {
        new Run(new Random(seed)).run();
    }

    @Tag("long")
    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void theSameHoldsForManyMoreSeeds(@ForAll long seed) {
        new Run(new Random(seed)).run();
    }

    private static final class Run {
        private final Random random;
        private final boolean volumes;
        private final SimulatedOperator operator;
        private final SimulatedPool pool;
        private int stage = 4;
        private int replicas = 5;
        private int template;
        private int image;
        private boolean bully;
        private boolean shadow;

        Run(Random random) {
            this.random = random;
            this.volumes = random.nextInt(3) == 0;
            this.operator = new SimulatedOperator(spec());
            this.pool = new SimulatedPool(operator, FINISH_WITHIN);
        }

        void run() {
            operator.until(operator::isSettled);
            for (int step = 0; step < STEPS; step++) {
                claim();
                while (random.nextInt(4) == 0) {
                    disturb();
                }
                step();
            }
            stage = 4;
            bully = false;
            operator.edit(spec());
            operator.until(() -> {
                step();
                return operator.isSettled() && pool.isSettled() && operator.world.jobs.isEmpty();
            });
            assertThat(operator.status().suspension()).isNull();
            assertThat(operator.events).doesNotContain("DataLoss");
        }

        private void step() {
            Map<String, Instant> promised = operator.deadlines();
            boolean suspended = "Suspended".equals(operator.status().summary().queue());
            operator.step();
            pool.step();
            operator.world.assertStateCanComeBack();
            operator.deadlines().forEach((pod, deadline) -> {
                if (promised.containsKey(pod) && operator.world.jobs.containsKey(pod)) {
                    assertThat(deadline).as("the deadline of %s", pod).isAfterOrEqualTo(promised.get(pod));
                }
            });
            if (suspended && "Rolling".equals(operator.condition("PodsUpdated").getReason())) {
                assertExplained(operator.condition("PodsUpdated").getMessage());
            }
        }

        /** The message names what the roll waits for, with a true deadline or a way out. */
        private void assertExplained(String message) {
            assertThat(message).containsPattern("; ([^.]*demo-\\d|waiting for the stage change|a pod is evicted)");
            DEADLINE.matcher(message)
                    .results()
                    .forEach(named -> assertThat(operator.deadlines())
                            .as(message)
                            .containsEntry(named.group(1), Instant.parse(named.group(2))));
            if (message.contains("emptyDirs")) {
                assertThat(volumes).as(message).isFalse();
                assertThat(message).contains("bring the queue back", "ringrift.io/give-up-state=");
            }
        }

        private void claim() {
            SimulatedCluster world = operator.world;
            Stream.concat(world.alive().stream(), pool.pods.keySet().stream())
                    .filter(pod -> world.queueIsOn() && !world.jobs.containsKey(pod))
                    .filter(pod -> !operator.cordons.containsKey(pod) && !pool.cordoned.contains(pod))
                    .filter(pod -> world.report(pod).isPresent() || pool.pods.containsKey(pod))
                    .filter(pod -> random.nextInt(4) == 0)
                    .toList()
                    .forEach(pod -> world.start(pod, Duration.ofSeconds(random.nextInt(300))));
        }

        private void disturb() {
            List<String> alive = operator.world.alive();
            switch (random.nextInt(12)) {
                case 0, 1 -> stage = random.nextInt(5);
                case 2 -> stage = 4;
                case 3 -> bully = !bully && random.nextBoolean();
                case 4 -> shadow = !shadow && random.nextBoolean();
                case 5 -> template++;
                case 6 -> image++;
                case 7 -> replicas = 1 + random.nextInt(7);
                case 8 -> operator.drained.add(alive.get(random.nextInt(alive.size())));
                case 9 -> pool.changeTemplate();
                case 10 -> pool.size = random.nextInt(4);
                default -> operator.restart();
            }
            // The only voter of a cluster without volumes is never replaced, so such a roll would not end.
            replicas = volumes ? replicas : Math.max(3, replicas);
            operator.edit(spec());
        }

        private String spec() {
            return """
                    {stage: %d, replicas: %d, consensus: {shadow: %b%s}, agent: {image: "agent:%d"}%s,
                     work: {finishWithin: %ds, holdDrains: true}, rollout: {soak: 0s, verify: 1s, steps: ["100%%"]},
                     template: {spec: {containers: [{name: worker, image: "worker:%d"}]}}}
                    """.formatted(
                            stage,
                            replicas,
                            shadow,
                            bully ? ", mode: bully" : "",
                            image,
                            volumes ? ", storage: {size: 1Gi}" : "",
                            FINISH_WITHIN.toSeconds(),
                            template);
        }
    }
}
