package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.DisruptionStatus;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.podupdate.PodHolds;
import io.ringrift.operator.rollout.QueryResults;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Random edits of stage, modes, template, image, replicas and update strategy, also refused and undone ones and images that do not start.
 * Drains, a pool, jobs, operator restarts and a silent Prometheus come on top, on our StatefulSet or an adopted one.
 * Its owner deploys releases, sets partitions and loses the annotation.
 */
class CrossFeatureProperties {
    private static final Duration FINISH_WITHIN = Duration.ofMinutes(2);
    private static final int STEPS = 120;
    private static final List<String> STRATEGIES =
            List.of("", "maxUnavailable: 1", "maxUnavailable: 50%", "maxUnavailable: 100%, minReadySeconds: 0");
    private static final QueryResults SILENT = new QueryResults(
            new QueryResults.Result(QueryResults.Outcome.ERROR, "Prometheus does not answer"),
            QueryResults.Result.UNSET);
    private static final Pattern DEADLINE = Pattern.compile("(demo-\\d+) [a-z ]+ until (\\S+Z)");

    @Property(tries = 15, shrinking = ShrinkingMode.OFF)
    void nothingIsLostALowerStageIsAlwaysReachedAndTheClusterConvergesOnceFaultsAreUndone(@ForAll long seed) {
        new Run(new Random(seed)).run();
    }

    @Tag("long")
    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void theSameHoldsForManyMoreSeeds(@ForAll long seed) {
        new Run(new Random(seed)).run();
    }

    private static final class Run {
        private final Random random;
        private final boolean adopted;
        private final boolean volumes;
        private final boolean parallel;

        /** Jobs keep most pods anyway, which would hide the lack of another hold. */
        private final boolean hasJobs;

        private final SimulatedOperator operator;
        private final SimulatedPool pool;
        private int stage = 4;
        private int replicas = 5;
        private int template;
        private int image;
        private boolean bully;
        private boolean shadow;
        private boolean typo;
        private boolean wrongImage;
        private boolean paused;
        private String strategy = "";

        Run(Random random) {
            this.random = random;
            this.adopted = random.nextInt(3) == 0;
            this.volumes = !adopted && random.nextInt(3) == 0;
            this.hasJobs = random.nextInt(3) != 0;
            this.operator = new SimulatedOperator(spec());
            operator.acceptsAnyImage = true;
            operator.world.oldKubelets = random.nextBoolean();
            this.parallel = random.nextBoolean();
            operator.world.adopted.ifPresent(
                    set -> set.stored.getSpec().setPodManagementPolicy(parallel ? "Parallel" : "OrderedReady"));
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
            typo = false;
            wrongImage = false;
            paused = false;
            operator.queries = QueryResults.NONE;
            operator.world.adopted.ifPresent(set -> {
                set.setPartition(0);
                set.invite(true);
            });
            edit();
            operator.until(() -> {
                step();
                return operator.isSettled()
                        && pool.isSettled()
                        && operator.world.jobs.isEmpty()
                        && operator.world.adopted.stream()
                                .allMatch(set ->
                                        operator.world.pods.values().stream().allMatch(set::runsLastRelease));
            });
            assertThat(operator.status().suspension()).isNull();
            assertThat(operator.status().disruptions()).isEmpty();
            assertThat(operator.world.images()).containsOnly("agent:" + image);

            assertThat(operator.events).doesNotContain("DataLoss");
        }

        private void step() {
            Map<String, Instant> promised = operator.deadlines();
            List<String> undrained = operator.world.alive().stream()
                    .filter(pod -> !operator.drained.contains(pod))
                    .toList();
            var template = operator.world.workload.map(set -> set.getSpec().getTemplate());
            boolean informed = operator.asked;
            operator.step();
            pool.step();
            if (informed) {
                assertNoAgentIsAboveTheSpec();
                operator.status().disruptions().forEach(this::assertExplained);
            }
            if (typo) {
                assertThat(operator.world.workload.map(set -> set.getSpec().getTemplate()))
                        .isEqualTo(template);
            }
            if (paused && !adopted) {
                assertThat(undrained)
                        .as("the pods during a pause")
                        .filteredOn(operator.world::isWanted)
                        .allMatch(operator.world::isAlive);
            }
            operator.world.assertStateCanComeBack();
            operator.deadlines().forEach((pod, deadline) -> {
                if (promised.containsKey(pod) && operator.world.jobs.containsKey(pod)) {
                    assertThat(deadline).as("the deadline of %s", pod).isAfterOrEqualTo(promised.get(pod));
                }
            });
        }

        private void assertNoAgentIsAboveTheSpec() {
            RingRiftClusterSpec spec = operator.cluster.getSpec();
            for (SimulatedCluster.Running agent : operator.world.agents.values()) {
                List<Modes> allowed =
                        IntStream.rangeClosed(0, stage).mapToObj(spec::modesAt).toList();
                assertThat(allowed)
                        .extracting(Modes::membership)
                        .contains(agent.modes().membership());
                assertThat(allowed)
                        .extracting(Modes::consensus)
                        .contains(agent.modes().consensus());
            }
        }

        /** The verdict names a true deadline or a way out. */
        private void assertExplained(DisruptionStatus verdict) {
            String message = verdict.message();
            assertThat(message).doesNotContain(PodHolds.VOTERS_NOT_ASKED.reason());
            DEADLINE.matcher(message)
                    .results()
                    .forEach(named -> assertThat(operator.deadlines())
                            .as(message)
                            .containsEntry(named.group(1), Instant.parse(named.group(2))));
            if (message.contains("emptyDirs")) {
                assertThat(volumes).as(message).isFalse();
                assertThat(message).contains("bring the queue back", "spec.ephemeralState");
            }
        }

        private void claim() {
            SimulatedCluster world = operator.world;
            Stream.concat(world.alive().stream(), pool.pods.keySet().stream())
                    .filter(pod -> world.queueIsOn() && !world.jobs.containsKey(pod))
                    .filter(pod -> !operator.cordons.containsKey(pod) && !pool.cordoned.contains(pod))
                    .filter(pod -> world.report(pod).isPresent() || pool.pods.containsKey(pod))
                    .filter(pod -> hasJobs && random.nextInt(4) == 0)
                    .toList()
                    .forEach(pod -> world.start(pod, Duration.ofSeconds(random.nextInt(300))));
        }

        private void disturb() {
            List<String> alive = operator.world.alive();
            switch (random.nextInt(25)) {
                case 0, 1 -> stage = random.nextInt(5);
                case 2 -> stage = 4;
                case 3 -> bully = !bully && random.nextBoolean();
                case 4 -> shadow = !shadow && random.nextBoolean();
                case 5 -> template++;
                case 6 -> image++;
                case 7 -> replicas = adopted ? replicas : 1 + random.nextInt(7);
                case 8 ->
                    alive.stream()
                            .skip(random.nextInt(5))
                            .limit(1 + random.nextInt(2))
                            .filter(any -> !adopted)
                            .forEach(operator.drained::add);
                case 9 -> pool.changeTemplate();
                case 10 -> pool.size = random.nextInt(4);
                case 11 -> typo = !typo;
                case 12 -> wrongImage = !wrongImage;
                case 13 -> image = Math.max(0, image - 1);
                case 14 -> template = Math.max(0, template - 1);
                case 15 -> operator.queries = operator.queries.equals(SILENT) ? QueryResults.NONE : SILENT;
                case 16 -> paused = !paused && random.nextBoolean();
                case 17 -> evictAsAStranger();
                case 18 -> operator.stalled = true;
                case 19, 20, 21 -> operator.world.adopted.ifPresent(this::editAsTheOwner);
                case 22, 23 -> strategy = STRATEGIES.get(random.nextInt(STRATEGIES.size()));
                default -> operator.restart();
            }
            // The only voter of a cluster without volumes is never replaced, so such a roll would not end.
            replicas = volumes ? replicas : Math.max(3, replicas);
            edit();
        }

        private void editAsTheOwner(SimulatedStatefulSet set) {
            // With Parallel, Kubernetes would delete a voter while another is down, and nobody could stop it.
            boolean safe = !parallel || operator.world.pods.keySet().stream().allMatch(operator.world::isReady);
            switch (safe ? random.nextInt(4) : 0) {
                case 0 -> set.invite(random.nextBoolean());
                case 1 -> set.setPartition(random.nextBoolean() ? 0 : random.nextInt(replicas + 1));
                default -> set.deploy();
            }
        }

        /** A descheduler asks only the budget. That protects a job once the operator has seen it. */
        private void evictAsAStranger() {
            step();
            step();
            step();
            operator.world.alive().stream()
                    .skip(random.nextInt(3))
                    .filter(any -> !adopted && replicas >= 3)
                    .forEach(pod -> {
                        boolean needed = operator.world.hasIrreplaceableCopy(pod);
                        assertThat(operator.evict(pod) && needed)
                                .as("%s went with its copy", pod)
                                .isFalse();
                    });
        }

        private void edit() {
            operator.edit(spec());
            operator.cluster.getMetadata().setAnnotations(paused ? Map.of(RolloutAnnotation.NAME, "pause") : Map.of());
        }

        private String spec() {
            String workload = adopted
                    ? "workloadRef: {name: demo}"
                    : "work: {finishWithin: %ds, holdDrains: true}, template: {spec: {containers: [{name: w, image: w%d}]}}, updateStrategy: {%s}"
                            .formatted(FINISH_WITHIN.toSeconds(), template, strategy);
            return """
                    {stage: %d, replicas: %d, consensus: {shadow: %b%s}, agent: {image: "agent:%s"%s}%s,
                     rollout: {soak: 0s, verify: 1s, steps: ["100%%"]}, %s}
                    """.formatted(
                            stage,
                            replicas,
                            shadow,
                            bully ? ", mode: bully" : "",
                            wrongImage ? "wrong" : image,
                            typo ? ", resources: {limits: {memory: 512m}}" : "",
                            volumes ? ", storage: {size: 1Gi}" : "",
                            workload);
        }
    }
}
