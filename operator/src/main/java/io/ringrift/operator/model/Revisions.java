package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.Optional;

/** Reads a StatefulSet's status, which describes an older template until the controller has seen the present one. */
public final class Revisions {
    private Revisions() {}

    /** Returns whether the controller has seen the present spec. */
    public static boolean isObserved(StatefulSet workload) {
        Long generation = workload.getMetadata().getGeneration();
        Long observed =
                workload.getStatus() == null ? null : workload.getStatus().getObservedGeneration();
        return generation != null && observed != null && observed >= generation;
    }

    /** Returns the revision of the present template, once the controller has seen it. */
    public static Optional<String> ofTemplate(StatefulSet workload) {
        return Optional.of(workload)
                .filter(Revisions::isObserved)
                .map(StatefulSet::getStatus)
                .map(StatefulSetStatus::getUpdateRevision);
    }
}
