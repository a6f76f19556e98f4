package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.ringrift.operator.api.AgentSpec;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.OptionalLong;

/** What of an agent's memory is Java's heap, from which the limit of the replicated state follows: docs/use/state.md has the table. */
public final class AgentMemory {
    /** In MiB, as all here. What an agent has resident beyond this is mapped files, which the kernel can drop. */
    public static final long LEAST = 64;

    /** With less the kernel ends a voter, however small the state is. */
    public static final long LEAST_WITH_RAFT = 80;

    /** The limit for which the image sets its heap. */
    private static final long USUAL = 256;

    private static final long LEAST_HEAP = 32;

    /** What a voter takes beside its heap while it is written to. */
    private static final long BESIDE = 96;

    /** From this heap on the collector works beside the agent: the image's would stop a voter for a second. */
    private static final long LARGE = 512;

    private static final BigDecimal MIB = BigDecimal.valueOf(1 << 20);

    private AgentMemory() {}

    /** What the container may take; empty where nothing is said, or what is no quantity. */
    public static OptionalLong limit(AgentSpec agent) {
        ResourceRequirements resources = agent.resources();
        Quantity limit = resources == null || resources.getLimits() == null
                ? null
                : resources.getLimits().get("memory");
        try {
            return limit == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(Quantity.getAmountInBytes(limit)
                            .divideToIntegralValue(MIB)
                            .longValue());
        } catch (IllegalArgumentException unreadable) {
            return OptionalLong.empty();
        }
    }

    /** The heap that goes with another limit than the usual one; empty: the image's does. */
    static Optional<String> heapOption(AgentSpec agent) {
        OptionalLong limit = limit(agent);
        if (limit.isEmpty() || limit.getAsLong() == USUAL) {
            return Optional.empty();
        }
        long heap = limit.getAsLong() < USUAL
                ? Math.clamp(limit.getAsLong() - BESIDE, LEAST_HEAP, USUAL / 2)
                : limit.getAsLong() / 2;
        if (heap <= USUAL / 2) {
            return Optional.of("-Xmx" + heap + "m");
        }
        // A request's half megabyte must fit the young generation, or what was only read would fill the heap.
        // G1 prefers the image's NewRatio to a MaxNewSize from the environment, unless -Xmn has set a minimum. It would
        // then warn that it ignores NewRatio.
        String flags = heap < LARGE
                ? "-Xmx%dm -Xms16m -Xmn8m"
                : "-Xmx%dm -Xmn16m -XX:MaxNewSize=%dm -Xlog:gc+ergo=off -XX:-UseSerialGC -XX:+UseG1GC -XX:MaxGCPauseMillis=25";
        return Optional.of(flags.formatted(heap, heap / 2));
    }
}
