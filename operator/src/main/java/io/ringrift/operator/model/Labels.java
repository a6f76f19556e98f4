package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The labels that objects and pods of a cluster carry. */
public final class Labels {

    /** On everything that is made for a cluster, and on its pods: the resource's name. Pods are selected by it alone. */
    public static final String CLUSTER = "ringrift.io/cluster";

    /** On the pods of a pool, instead of {@link #CLUSTER}: the pool's name. */
    public static final String POOL = "ringrift.io/pool";

    /** On the pods of a pool: the name of its cluster. */
    public static final String POOL_OF = "ringrift.io/pool-of";

    /** On the pods of a pool: the pod's own name, by which a disruption budget selects it. */
    public static final String POD = "ringrift.io/pod";

    /** On a pool's pod whose node is gone. New pods keep away from that node for as long as this pod exists. */
    public static final String LOST = "ringrift.io/lost";

    /** On backup and restore Jobs and their pods: the name of their cluster. */
    public static final String BACKUPS_OF = "ringrift.io/backups-of";

    /** On the leader's pod, kept up to date by the operator; never part of a template. */
    public static final String ROLE = "ringrift.io/role";

    /** The value of {@link #ROLE} that the leader Service selects. */
    public static final String ROLE_LEADER = "leader";

    /** On the pods of Raft's voters, whatever the stage, kept up to date by the operator: what keeps voters apart looks for it. */
    public static final String VOTER = "ringrift.io/voter";

    /** The only value of {@link #VOTER}. */
    public static final String IS_VOTER = "true";

    /** On pods, as an annotation: digest of what the user wanted when they were made ({@code PodTemplate}). */
    public static final String TEMPLATE = "ringrift.io/template";

    /** On everything that the operator made: who manages it. */
    public static final String MANAGED_BY = "app.kubernetes.io/managed-by";

    /** The value of {@link #MANAGED_BY}. */
    public static final String OPERATOR = "ringrift-operator";

    /** Labels and annotations that begin so are the operator's. */
    public static final String PREFIX = "ringrift.io/";

    /** The recommended label for the name of an application's instance. */
    public static final String INSTANCE = "app.kubernetes.io/instance";

    /** The StatefulSet's controller puts it on each pod. */
    public static final String POD_NAME = "statefulset.kubernetes.io/pod-name";

    private Labels() {}

    /** The cluster that an object, or a pod template, is labelled for. */
    public static Optional<String> cluster(ObjectMeta metadata) {
        return Optional.ofNullable(metadata).map(ObjectMeta::getLabels).map(labels -> labels.get(CLUSTER));
    }

    /** Sorted, so that an object reads the same each time. No version: an upgrade of the operator must change nothing. */
    public static Map<String, String> of(String clusterName) {
        var labels = new TreeMap<String, String>();
        labels.put(CLUSTER, clusterName);
        labels.put("app.kubernetes.io/name", "ringrift");
        labels.put(INSTANCE, clusterName);
        labels.put("app.kubernetes.io/part-of", "ringrift");
        labels.put(MANAGED_BY, OPERATOR);
        return labels;
    }

    /**
     * Without the instance: Argo CD takes what carries it and has no owner for a part of the application of that name, and would delete it as one
     * that is not in its repository. Claims have no owner, because they outlive the cluster.
     */
    public static Map<String, String> ofClaim(String clusterName) {
        Map<String, String> labels = of(clusterName);
        labels.remove(INSTANCE);
        return labels;
    }

    /** A null selector matches nothing, and an empty one everything. */
    public static boolean match(LabelSelector selector, Map<String, String> labels) {
        return selector != null
                && labels.entrySet()
                        .containsAll(Objects.requireNonNullElse(selector.getMatchLabels(), Map.<String, String>of())
                                .entrySet())
                && selector.getMatchExpressions().stream().allMatch(requirement -> holds(requirement, labels));
    }

    private static boolean holds(LabelSelectorRequirement requirement, Map<String, String> labels) {
        String value = labels.get(requirement.getKey());
        return switch (requirement.getOperator()) {
            case "In" -> value != null && requirement.getValues().contains(value);
            case "NotIn" -> value == null || !requirement.getValues().contains(value);
            case "Exists" -> value != null;
            case "DoesNotExist" -> value == null;
            default -> false;
        };
    }
}
