package io.ringrift.operator.podupdate;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.Optional;

/**
 * Finds pods that can never join the pods of the present template, as after a restore into another namespace. Replacing
 * them one by one would wait for ever, and they are no part of this cluster's majority.
 */
final class ForeignPods {
    private ForeignPods() {}

    static boolean isForeign(Pod pod, StatefulSet workload, ClusterObservation seen) {
        PodSpec template = workload.getSpec().getTemplate().getSpec();
        Optional<String> name = PodAgent.variable(pod.getSpec(), PodAgent.CLUSTER_NAME);
        Optional<String> wanted = PodAgent.variable(template, PodAgent.CLUSTER_NAME);
        if (name.isPresent() && wanted.isPresent() && !name.equals(wanted)) {
            return true;
        }
        // A pod that uses its disk rolls as usual, so a mistaken consent stops one voter and not all.
        return seen.report(pod.getMetadata().getName())
                        .flatMap(AgentReport::foreignDisk)
                        .isPresent()
                && !PodAgent.variable(pod.getSpec(), PodAgent.DISKS_OF)
                        .equals(PodAgent.variable(template, PodAgent.DISKS_OF));
    }
}
