package io.ringrift.operator.injection;

import io.fabric8.kubernetes.api.model.apps.RollingUpdateStatefulSetStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.Labels;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * A change to an adopted StatefulSet.
 *
 * @param template what to apply to add, update or remove the agent
 * @param partition stops a rolling update that the operator has started; empty gives the partition back to the owner
 */
public record Injection(StatefulSet workload, Optional<StatefulSet> template, Optional<Integer> partition) {
    /** This annotation keeps the owner's partition while the operator has raised it. */
    public static final String OWNERS_PARTITION = Labels.PREFIX + "owners-partition";

    /** Removes that cluster's agent; empty if the workload does not have it. */
    public static Optional<Injection> removal(String cluster, StatefulSet workload) {
        Optional<StatefulSet> template = Optional.of(ForeignWorkload.without(workload));
        return Optional.of(new Injection(workload, template, Optional.empty()))
                .filter(any -> ForeignWorkload.hasAgentOf(cluster, workload));
    }

    /** Whether a changed template makes Kubernetes replace the pods. */
    public static boolean rolls(StatefulSet workload) {
        return "RollingUpdate".equals(workload.getSpec().getUpdateStrategy().getType());
    }

    /** Empty unless the operator has raised the partition. */
    public static Optional<Integer> ownersPartition(StatefulSet workload) {
        return Optional.ofNullable(workload.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(OWNERS_PARTITION))
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Integer::valueOf);
    }

    /** The merge patch that raises or restores the partition; empty if it is right. */
    public Optional<Map<String, Object>> partitionPatch() {
        int present = Optional.ofNullable(workload.getSpec().getUpdateStrategy().getRollingUpdate())
                .map(RollingUpdateStatefulSetStrategy::getPartition)
                .orElse(0);
        Optional<Integer> saved = ownersPartition(workload);
        int owners = saved.orElse(present);
        int wanted = Math.max(owners, partition.orElse(0));
        if (wanted == present && saved.isPresent() == (wanted > owners)) {
            return Optional.empty();
        }
        return Optional.of(Map.of(
                "metadata",
                Map.of("annotations", Collections.singletonMap(OWNERS_PARTITION, wanted > owners ? "" + owners : null)),
                "spec",
                rolls(workload)
                        ? Map.of("updateStrategy", Map.of("rollingUpdate", Map.of("partition", wanted)))
                        : Map.of()));
    }
}
