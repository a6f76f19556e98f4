package io.ringrift.operator.reconcile;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The fields of a spec that decide who votes, and whether Raft runs.
 *
 * @param voters a field of {@code spec.consensus} in YAML, or nothing for the default
 */
record VoterSpec(int stage, int replicas, String voters, boolean shadow, boolean bully) {
    static final VoterSpec FIRST = of(4, 3);

    static VoterSpec of(int stage, int replicas, int... voters) {
        return new VoterSpec(stage, replicas, voters.length == 0 ? "" : names(IntStream.of(voters)), false, false);
    }

    static String names(IntStream ordinals) {
        return ordinals.mapToObj(ordinal -> "demo-" + ordinal).collect(Collectors.joining(", ", "voterNames: [", "]"));
    }

    VoterSpec at(int otherStage) {
        return new VoterSpec(otherStage, replicas, voters, shadow, bully);
    }

    VoterSpec stopped() {
        return new VoterSpec(stage, 0, voters, shadow, bully);
    }

    VoterSpec withModes(boolean inShadow, boolean byBully) {
        return new VoterSpec(stage, replicas, voters, inShadow, byBully);
    }

    String yaml(boolean volumes) {
        return """
                {stage: %d, replicas: %d, consensus: {shadow: %b, %s%s}, %s
                 rollout: {soak: 0s, verify: 1s, steps: ["100%%"]}}
                """.formatted(
                stage, replicas, shadow, bully ? "mode: bully, " : "", voters, volumes ? "storage: {size: 1Gi}," : "");
    }
}
