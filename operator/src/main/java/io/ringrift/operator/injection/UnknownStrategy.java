package io.ringrift.operator.injection;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetUpdateStrategy;
import java.util.Optional;
import java.util.Set;

/** The operator changes no template under an update strategy that it does not know: Recreate stops all pods at once. */
public final class UnknownStrategy {
    public static final String REASON = "UnknownUpdateStrategy";

    private static final Set<String> KNOWN = Set.of("RollingUpdate", "OnDelete");

    private UnknownStrategy() {}

    /** Returns the refusal without a final period, or nothing if the strategy is known. */
    public static Optional<String> of(StatefulSet workload) {
        return Optional.ofNullable(workload.getSpec().getUpdateStrategy())
                .map(StatefulSetUpdateStrategy::getType)
                .filter(type -> !KNOWN.contains(type))
                .map(type -> "StatefulSet " + workload.getMetadata().getName() + " has spec.updateStrategy.type " + type
                        + ", with which a change of the agent could stop all pods at once."
                        + " Set it to RollingUpdate or OnDelete");
    }
}
