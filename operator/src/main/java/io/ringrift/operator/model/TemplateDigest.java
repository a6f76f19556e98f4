package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.RingRiftClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Digest of everything that a user can say about a pod, and of nothing that the operator adds by itself. Pods carry it: one that
 * has another is rolled. So an operator that writes the same wishes down in another way rolls no pod; they follow when they
 * are made anew for another reason.
 */
public final class TemplateDigest {
    private TemplateDigest() {}

    /** Digest of everything that a resource says, but for its number of members, which an autoscaler may write all day. */
    public static String ofWish(RingRiftClusterSpec spec) {
        return Digest.ofJson(spec.withReplicas(1));
    }

    /** Whether a change from one StatefulSet to the other replaces the pods. */
    public static boolean differ(StatefulSet one, StatefulSet other) {
        return !Objects.equals(in(one), in(other));
    }

    /** Whether the workload's template was made from what the user wants now. */
    public static boolean isIn(StatefulSet workload, ClusterModel model) {
        return of(model).equals(in(workload));
    }

    private static String in(StatefulSet workload) {
        return workload.getSpec().getTemplate().getMetadata().getAnnotations().get(Labels.TEMPLATE);
    }

    public static String of(ClusterModel model) {
        PodTemplateSpec template = model.spec().template();
        var wishes = new ArrayList<Object>();
        wishes.add(template == null || template.getMetadata() == null ? List.of() : template.getMetadata());
        wishes.add(template == null || template.getSpec() == null ? List.of() : ServerDefaults.in(template.getSpec()));
        wishes.add(model.agentImage());
        wishes.add(
                model.spec().agent().resources() == null
                        ? List.of()
                        : ServerDefaults.in(model.spec().agent().resources()));
        wishes.add(model.spec().security().gossipEncryption());
        wishes.add(model.spec().security().tls());
        wishes.add(model.spec().ports());
        wishes.add(model.spec().storage() != null);
        // What came later stands here only where it is set: pods that were made without it have the same digest as
        // before.
        Stream.of(
                        model.spec().agent().imagePullPolicy(),
                        model.spec().agent().securityContext(),
                        model.spec().takeOverDisksOf())
                .filter(Objects::nonNull)
                .forEach(wishes::add);
        model.spec().stateVolume().ifPresent(volume -> wishes.add("state on " + volume));
        // A new size reaches the claims without a restart; a new claim needs a new pod.
        model.spec().knownClaimTemplates().stream()
                .map(claim -> "claim " + claim.getMetadata().getName())
                .sorted()
                .forEach(wishes::add);
        return Digest.ofJson(wishes);
    }
}
