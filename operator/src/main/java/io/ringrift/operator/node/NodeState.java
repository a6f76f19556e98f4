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

    /** It is cordoned, or the cluster autoscaler is about to drain it. */
    DRAINING,

    /** A spot node that is cordoned. Termination handlers may pass on the notice in no other way. */
    MAYBE_TERMINATING,

    /** It goes whether or not its pods do. */
    TERMINATING;

    private static final Set<String> TERMINATION_TAINTS = Set.of(
            "karpenter.sh/disrupted",
            "karpenter.sh/disruption",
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
        if (node.isMarkedForDeletion() || taints.stream().anyMatch(TERMINATION_TAINTS::contains)) {
            return TERMINATING;
        }
        if (!Boolean.TRUE.equals(spec.getUnschedulable())) {
            return taints.contains("ToBeDeletedByClusterAutoscaler") ? DRAINING : SCHEDULABLE;
        }
        boolean spot = node.getMetadata().getLabels().entrySet().stream()
                .anyMatch(label -> SPOT_LABELS.contains(label.getKey() + "=" + label.getValue()));
        return spot ? MAYBE_TERMINATING : DRAINING;
    }

    /** If so, budgets and annotations must not hold off an eviction: it is the only warning that a job gets. */
    public boolean mayGoRegardless() {
        return this == MAYBE_TERMINATING || this == TERMINATING;
    }
}
