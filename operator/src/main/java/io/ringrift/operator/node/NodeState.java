package io.ringrift.operator.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Whether a node is being emptied, and whether that can wait for running work. */
public enum NodeState {
    SCHEDULABLE,

    /** It is cordoned, or an autoscaler drains it. */
    DRAINING,

    /** A spot node that is cordoned. Termination handlers may pass on the notice in no other way. */
    MAYBE_TERMINATING,

    /** It goes whether or not its pods do. */
    TERMINATING;

    /** Karpenter puts one of these on every node that it drains, for an upgrade as for a spot notice. */
    private static final Set<String> KARPENTER_TAINTS = Set.of("karpenter.sh/disrupted", "karpenter.sh/disruption");

    /** It keeps a deleted node until Karpenter has drained it. */
    private static final String KARPENTER_FINALIZER = "karpenter.sh/termination";

    private static final Set<String> KARPENTER_LABELS = Set.of("karpenter.sh/nodepool", "karpenter.sh/capacity-type");

    private static final Set<String> TERMINATION_TAINTS = Set.of(
            "aws-node-termination-handler/spot-itn",
            "aws-node-termination-handler/asg-lifecycle-termination",
            "aws-node-termination-handler/scheduled-maintenance",
            "cloud.google.com/impending-node-termination",
            "node.cloudprovider.kubernetes.io/shutdown",
            "node.kubernetes.io/out-of-service");

    private static final Set<String> SPOT_LABELS = Set.of(
            "karpenter.sh/capacity-type=spot",
            "eks.amazonaws.com/capacityType=SPOT",
            "cloud.google.com/gke-spot=true",
            "cloud.google.com/gke-preemptible=true",
            "kubernetes.azure.com/scalesetpriority=spot",
            "node.kubernetes.io/lifecycle=spot");

    public static NodeState of(Node node) {
        NodeSpec spec = Objects.requireNonNullElseGet(node.getSpec(), NodeSpec::new);
        List<String> taints = spec.getTaints().stream().map(Taint::getKey).toList();
        if (taints.stream().anyMatch(TERMINATION_TAINTS::contains)) {
            return TERMINATING;
        }
        if (taints.stream().anyMatch(KARPENTER_TAINTS::contains)
                || (node.isMarkedForDeletion() && isKarpenters(node))) {
            return isSpot(node) ? TERMINATING : DRAINING;
        }
        if (node.isMarkedForDeletion()) {
            return TERMINATING;
        }
        if (!Boolean.TRUE.equals(spec.getUnschedulable())) {
            return taints.contains("ToBeDeletedByClusterAutoscaler") ? DRAINING : SCHEDULABLE;
        }
        return isSpot(node) ? MAYBE_TERMINATING : DRAINING;
    }

    private static boolean isKarpenters(Node node) {
        return node.hasFinalizer(KARPENTER_FINALIZER)
                || node.getMetadata().getLabels().keySet().stream().anyMatch(KARPENTER_LABELS::contains);
    }

    private static boolean isSpot(Node node) {
        return node.getMetadata().getLabels().entrySet().stream()
                .anyMatch(label -> SPOT_LABELS.contains(label.getKey() + "=" + label.getValue()));
    }

    /** If so, budgets and annotations must not hold off an eviction: it is the only warning that a job gets. */
    public boolean mayGoRegardless() {
        return this == MAYBE_TERMINATING || this == TERMINATING;
    }
}
