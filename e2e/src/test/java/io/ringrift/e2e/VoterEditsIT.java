package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Edits of stage, modes, replicas and voters overlap, also with quick rolls and stops. The cluster reaches the last one
 * with every acknowledged key, and its epochs and lock tokens rise.
 */
@Tag("long")
@OnKubernetes
@Order(5)
class VoterEditsIT {
    private static final String NAME = "ring";
    private static final Spec FIRST = new Spec(4, 3, 3, List.of(), "");
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int EDITS = 6;

    /** A walk's restarts keep a core busy, and the operator rolls a change back if a wanted voter starves. */
    private static final int WALKS_AT_ONCE = Math.min(3, Runtime.getRuntime().availableProcessors());

    @Test
    void aChangeOfVotersIsRevertedTogetherWithTheStage(Kubernetes kubernetes, Release release) {
        Spec first = new Spec(4, 1, 1, List.of(), "");
        try (RingRift ring = RingRift.of(kubernetes, "voters-reverted", NAME, first.yaml(true))) {
            awaitSpec(ring, first);
            try (var writer = new KeyWriter(ring.worker(NAME + "-0"))) {
                writer.awaitKey();
                ring.apply(new Spec(4, 2, 1, List.of(1), "").yaml(true)).ok();
                await("the commit step")
                        .atMost(PATIENCE)
                        .until(() -> ring.status().at("/rollout/step").asInt() == 2);
                ring.apply(first.with(2, "").yaml(true)).ok();
                await("stage 2")
                        .atMost(PATIENCE)
                        .until(() -> ring.status().path("stage").asInt() == 2);
                assertThat(names(ring.status().at("/rollout/voters"))).contains(NAME + "-1");
                ring.apply(first.yaml(true)).ok();
                finish(ring, first, writer);
            }
        }
    }

    /** Nothing is stored, so nothing keeps the voters' pods at stage 2. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removedVotersAreBroughtBackAndUnusedDisksAreNoLoss(boolean volumes, Kubernetes kubernetes, Release release) {
        Spec small = new Spec(4, 1, 1, List.of(), "");
        try (RingRift ring = RingRift.of(kubernetes, "voters-removed-" + volumes, NAME, FIRST.yaml(volumes))) {
            awaitSpec(ring, FIRST);
            ring.apply(small.with(2, "").yaml(volumes)).ok();
            await("the scale-in").atMost(PATIENCE).until(() -> ring.pods().size() == 1);
            ring.apply(small.yaml(volumes)).ok();
            awaitSpec(ring, small);
            assertThat(ring.kubectl("get", "events", "--field-selector=reason=VotersRecalled")
                            .ok())
                    .contains("ring-1, ring-2");
            assertNoDataLoss(ring);
        }
    }

    /** {@code -Dringrift.voters.seed=N} is the first seed, and {@code -Dringrift.voters.walks=1} repeats only that. */
    @Test
    void seededWalksConvergeAndLoseNoKey(Kubernetes kubernetes, Release release) {
        long first = Long.getLong("ringrift.voters.seed", 0);
        try (ExecutorService threads = Executors.newFixedThreadPool(WALKS_AT_ONCE)) {
            List<Future<?>> walks = LongStream.range(first, first + Long.getLong("ringrift.voters.walks", 10))
                    .<Future<?>>mapToObj(seed -> threads.submit(() -> walk(kubernetes, seed)))
                    .toList();
            assertThat(walks).allSatisfy(walk -> assertThat(walk).succeedsWithin(PATIENCE.multipliedBy(3)));
        }
    }

    private static void walk(Kubernetes kubernetes, long seed) {
        var random = new SplittableRandom(seed);
        List<Spec> specs = new ArrayList<>(List.of(FIRST));
        int stopAt = random.nextInt(EDITS);
        // A roll just before the stop would often be cut short by it, so the last edit brings another.
        int rollAt = random.nextInt(EDITS);
        try (RingRift ring = RingRift.of(kubernetes, "voters-" + seed, NAME, FIRST.yaml(true))) {
            awaitSpec(ring, FIRST);
            try (var writer = new KeyWriter(ring.worker(NAME + "-0"))) {
                writer.awaitKey();
                var fences = new Fences(ring, NAME + "-0");
                fences.awaitRise();
                for (int edit = 0; edit < EDITS; edit++) {
                    // Random edits alone rarely meet a change of voters.
                    boolean change = edit % 3 == 0;
                    specs.add(change ? withOtherVoters(specs.getLast(), random).with(4, "") : next(specs, random));
                    System.out.printf(
                            "seed %d: %s meets \"%s\"%n",
                            seed,
                            specs.getLast(),
                            ring.status().at("/rollout/message").asText());
                    int version = edit < rollAt ? 0 : 1;
                    ring.apply(specs.getLast().yaml(true, version)).ok();
                    aim(ring, change, random);
                    fences.checkIfAvailable();
                    if (edit == stopAt) {
                        stop(ring, random);
                    }
                }
                Spec last = specs.getLast().with(4, "");
                ring.apply(last.yaml(true, 2)).ok();
                finish(ring, last, writer);
                fences.awaitRise();
                System.out.printf("seed %d converged with %d keys%n", seed, writer.acknowledged());
            }
        }
    }

    /** Lets the next edit meet a stop that is under way or complete. */
    private static void stop(RingRift ring, SplittableRandom random) {
        System.out.printf(
                "%s: a stop meets \"%s\"%n",
                ring.fullName(), ring.status().at("/rollout/message").asText());
        ring.kubectl("scale", "rrc/" + NAME, "--replicas=0").ok();
        boolean complete = random.nextBoolean();
        await(ring.fullName() + " stops")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> ring.status().at("/stop/phase").asText().equals("Stopped")
                        && (!complete || ring.pods().isEmpty()));
        await().pollDelay(Duration.ofMillis(random.nextInt(4_000))).until(() -> true);
    }

    /** Lets the next edit meet a random moment of a prepare or a commit step, unless the cluster comes to rest first. */
    private static void aim(RingRift ring, boolean atVoters, SplittableRandom random) {
        int step = 1 + random.nextInt(2);
        await(ring.fullName() + " takes a step")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> {
                    JsonNode resource = ring.resource();
                    JsonNode rollout = resource.at("/status/rollout");
                    boolean rests = resource.at("/status/phase").asText().equals("Stable")
                            || rollout.path("message").asText().startsWith("Rolling pods");
                    return isObserved(resource)
                            && rollout.path("step").asInt(step) >= step
                            && (!atVoters || rests || rollout.has("nextVoters"));
                });
        await().pollDelay(Duration.ofMillis(random.nextInt(4_000))).until(() -> true);
    }

    private static Spec withOtherVoters(Spec spec, SplittableRandom random) {
        int replicas = 2 + random.nextInt(4);
        int voters = replicas < 3 || random.nextInt(4) == 0 ? 1 : 3;
        List<Integer> named = random.ints(0, replicas)
                .distinct()
                .limit(voters)
                .sorted()
                .boxed()
                .toList();
        Spec other = new Spec(spec.stage, replicas, voters, random.nextInt(4) == 0 ? List.of() : named, spec.modes);
        return other.voterNames().equals(spec.voterNames()) ? withOtherVoters(spec, random) : other;
    }

    private static Spec next(List<Spec> earlier, SplittableRandom random) {
        Spec spec = random.nextBoolean()
                ? earlier.get(random.nextInt(earlier.size() - 1))
                : withOtherVoters(earlier.getLast(), random);
        return switch (random.nextInt(8)) {
            case 0, 1 -> spec.with(random.nextInt(4), "");
            case 2 -> spec.with(2, "shadow: true, ");
            case 3 -> spec.with(4, "mode: bully, ");
            case 4, 5 -> spec.with(4, "");
            default -> spec;
        };
    }

    private static void finish(RingRift ring, Spec last, KeyWriter writer) {
        awaitSpec(ring, last);
        writer.awaitKey();
        assertThat(writer.lost()).as("the lost keys of %s", ring.fullName()).isEmpty();
        assertNoDataLoss(ring);
    }

    private static void assertNoDataLoss(RingRift ring) {
        assertThat(ring.kubectl("get", "events", "--field-selector=reason=DataLoss", "-o", "name")
                        .ok())
                .as("the DataLoss Events of %s", ring.fullName())
                .isBlank();
    }

    private static void awaitSpec(RingRift ring, Spec spec) {
        await(ring.fullName())
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    JsonNode resource = ring.resource();
                    JsonNode status = resource.path("status");
                    assertThat(isObserved(resource)
                                    && status.path("stage").asInt() == spec.stage
                                    && status.path("phase").asText().equals("Stable")
                                    && status.at("/consensus/source").asText().equals("raft")
                                    && names(status.at("/consensus/voters")).equals(spec.voterNames())
                                    && ring.pods().size() == spec.replicas)
                            .as("%s is reached: %s", spec, status)
                            .isTrue();
                });
    }

    private static boolean isObserved(JsonNode resource) {
        return resource.at("/status/observedGeneration").equals(resource.at("/metadata/generation"));
    }

    private static List<String> names(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    /**
     * @param named the voters' ordinals; empty for the lowest ones
     * @param modes further fields of {@code spec.consensus}, each followed by a comma
     */
    private record Spec(int stage, int replicas, int voters, List<Integer> named, String modes) {
        Spec with(int otherStage, String otherModes) {
            return new Spec(otherStage, replicas, voters, named, otherModes);
        }

        List<String> voterNames() {
            return (named.isEmpty() ? IntStream.range(0, voters).boxed() : named.stream())
                    .map(ordinal -> NAME + "-" + ordinal)
                    .toList();
        }

        String yaml(boolean volumes) {
            return yaml(volumes, 0);
        }

        /** Each version has another CPU request, and so needs new pods. */
        String yaml(boolean volumes, int version) {
            return """
                    {stage: %d, replicas: %d, consensus: {%s%s}, %s agent: {resources: {requests: {cpu: %dm}}},
                     updateStrategy: {maxUnavailable: "50%%", minReadySeconds: 1},
                     rollout: {soak: 0s, verify: 2s, steps: ["100%%"]}}""".formatted(
                            stage,
                            replicas,
                            modes,
                            named.isEmpty() ? "voters: " + voters : "voterNames: " + voterNames(),
                            volumes ? "storage: {size: 1Gi}," : "",
                            50 + version);
        }
    }
}
