package io.ringrift.operator.injection;

import io.fabric8.kubernetes.api.model.apps.RollingUpdateStatefulSetStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import java.util.Optional;

/** One write to an adopted StatefulSet. */
public sealed interface Injection {
    /** The field manager of what the operator adds. */
    String FIELD_MANAGER = "ringrift-injector";

    /** As it is stored. */
    StatefulSet workload();

    /** Adds or updates the agent by server-side apply. */
    record Apply(StatefulSet workload, StatefulSet wanted) implements Injection {}

    /** Removes the agent by a strategic merge patch. */
    record Remove(StatefulSet workload, String patch) implements Injection {}

    /** A strategic merge patch that leaves the template as it is. */
    record CleanUp(StatefulSet workload, String patch) implements Injection {}

    /** The next write that gives the workload the wanted agent. */
    static Injection update(ClusterModel model, StatefulSet workload) {
        return new AgentFields(workload)
                .reclaim()
                .orElseGet(() -> new Apply(workload, ForeignWorkload.withAgent(model, workload)));
    }

    /** The next write that removes that cluster's agent; empty if the workload does not have it. */
    static Optional<Injection> removal(String cluster, StatefulSet workload) {
        return ForeignWorkload.hasAgentOf(cluster, workload)
                ? Optional.of(new AgentFields(workload).removal())
                : Optional.empty();
    }

    /** Whether a changed template makes Kubernetes replace the pods. */
    static boolean rolls(StatefulSet workload) {
        return "RollingUpdate".equals(workload.getSpec().getUpdateStrategy().getType());
    }

    /** A rolling update leaves the pods below this ordinal alone. */
    static int partition(StatefulSet workload) {
        return Optional.ofNullable(workload.getSpec().getUpdateStrategy().getRollingUpdate())
                .map(RollingUpdateStatefulSetStrategy::getPartition)
                .orElse(0);
    }
}
