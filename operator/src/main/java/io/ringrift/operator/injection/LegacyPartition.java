package io.ringrift.operator.injection;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.Labels;
import java.util.Optional;
import java.util.stream.Stream;

/** Undoes what the operator of 0.5.0 did to an adopted StatefulSet's partition. No later one raises it. */
public final class LegacyPartition {
    /** Has the owner's value while the partition is raised. */
    private static final String SAVED = Labels.PREFIX + "owners-partition";

    /** That operator named no field manager, so the API server used the name of its client library. */
    private static final String MANAGER = "fabric8-kubernetes-client";

    private static final String STRATEGY = "/spec/updateStrategy";
    private static final String BLOCK = STRATEGY + "/rollingUpdate";
    private static final String ANNOTATIONS = "/metadata/annotations";

    private LegacyPartition() {}

    /** The owner's value, if the partition is still raised. One that the owner has set since has another manager than the annotation. */
    public static Optional<Integer> ownersValue(StatefulSet workload) {
        return Optional.ofNullable(workload.getMetadata().getAnnotations().get(SAVED))
                .filter(text -> text.matches("[0-9]{1,9}"))
                .filter(any -> new WorkloadPatch(workload)
                        .managers.stream()
                                .anyMatch(manager -> manager.at(WorkloadPatch.owned(ANNOTATIONS))
                                                .has("f:" + SAVED)
                                        && manager.at(WorkloadPatch.owned(BLOCK))
                                                .has("f:partition")))
                .map(Integer::valueOf);
    }

    /** The next write. The first restores the value. The second gives up the field, which the owner could otherwise apply only by force. */
    public static Optional<Injection> release(StatefulSet workload) {
        var patch = new WorkloadPatch(workload);
        if (workload.getMetadata().getAnnotations().containsKey(SAVED)) {
            patch.at(ANNOTATIONS).putNull(SAVED);
            ownersValue(workload).ifPresent(value -> patch.at(BLOCK).put("partition", value));
            return Optional.of(new Injection.CleanUp(workload, patch.json()));
        }
        return patch.managers.stream()
                .filter(manager -> isLeftOver(manager, workload))
                .findFirst()
                .map(ours -> {
                    patch.managers.remove(ours);
                    boolean addedBlock = ours.at(WorkloadPatch.owned(BLOCK)).has(".");
                    if (addedBlock
                            && patch.managers.stream()
                                    .noneMatch(other ->
                                            other.at(WorkloadPatch.owned(BLOCK)).isObject())
                            && Injection.partition(workload) == 0) {
                        patch.at(STRATEGY).putNull("rollingUpdate");
                    }
                    return new Injection.CleanUp(workload, patch.json());
                });
    }

    /** The owner's own tool may use the same library, but then it has other fields too. */
    private static boolean isLeftOver(JsonNode manager, StatefulSet workload) {
        JsonNode block = manager.at(WorkloadPatch.owned(BLOCK));
        return manager.path("manager").asText().equals(MANAGER)
                && block.isObject()
                && (!block.has("f:maxUnavailable") || (block.has(".") && hasDefaultPace(workload)))
                && Stream.of("", "/spec", STRATEGY)
                        .allMatch(parent ->
                                manager.at(WorkloadPatch.owned(parent)).size() == 1);
    }

    /** Since Kubernetes 1.37, whoever adds the block also owns the default of {@code maxUnavailable}. */
    private static boolean hasDefaultPace(StatefulSet workload) {
        return new IntOrString(1)
                .equals(workload.getSpec()
                        .getUpdateStrategy()
                        .getRollingUpdate()
                        .getMaxUnavailable());
    }
}
