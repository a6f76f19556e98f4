package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.workload.PodAnnotations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a user has set in a pod template that gets in the agents' way, and that is not the operator's to change. Pure. */
public final class PlatformProblems {

    private PlatformProblems() {}

    /** A sentence each, which says what to set. */
    public static List<String> of(ClusterModel model, Optional<ForeignWorkload.State> workload) {
        if (workload.orElse(null) instanceof ForeignWorkload.State.Invited(StatefulSet foreign)) {
            String where = "StatefulSet " + foreign.getMetadata().getName();
            PodTemplateSpec template = foreign.getSpec().getTemplate();
            var problems = new ArrayList<>(resolver(where, template));
            PodAnnotations.incomplete(model, template.getMetadata().getAnnotations())
                    .forEach((key, wanted) -> problems.add(where + " leaves the agent out of its pods' annotation "
                            + key + ": set it to \"" + wanted + "\""));
            return problems;
        }
        return resolver("spec.template", model.spec().template());
    }

    /** With either of these a pod asks its node's resolver, and not the cluster's. */
    private static List<String> resolver(String where, PodTemplateSpec template) {
        PodSpec pod = template == null || template.getSpec() == null ? new PodSpec() : template.getSpec();
        boolean host = Boolean.TRUE.equals(pod.getHostNetwork());
        if (!"Default".equals(pod.getDnsPolicy()) && !(host && "ClusterFirst".equals(pod.getDnsPolicy()))) {
            return List.of();
        }
        return List.of(where + " has " + (host ? "hostNetwork and " : "") + "dnsPolicy " + pod.getDnsPolicy()
                + ", so members cannot look up each other's names: set dnsPolicy to "
                + (host ? "ClusterFirstWithHostNet" : "ClusterFirst"));
    }
}
