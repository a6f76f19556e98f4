package io.ringrift.operator.podupdate;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.LostNode;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members whose node has stopped reporting. Their pods can neither end nor start, which says nothing about the
 * template, so a roll neither evicts nor awaits them. Pure.
 *
 * @param nodes the node of each such member
 * @param selection the arguments with which kubectl selects the cluster's pods
 * @param holdDisks whether the pods have claims
 */
public record DeadNodes(Map<String, String> nodes, String selection, boolean holdDisks) {
    public static final DeadNodes NONE = new DeadNodes(Map.of(), "", false);

    public static DeadNodes of(ClusterModel model, List<Pod> pods, ClusterObservation seen, NodeView known) {
        Map<String, String> nodes = new HashMap<>();
        for (Pod pod : pods) {
            String member = pod.getMetadata().getName();
            String node = pod.getSpec() == null ? null : pod.getSpec().getNodeName();
            // A mark can outlast the node's absence, so an agent that answers disproves it.
            boolean gone = pod.isMarkedForDeletion() || seen.report(member).isEmpty();
            if (node != null
                    && seen.pods().containsKey(member)
                    && (known.silent().contains(node) || (gone && isMarkedByNodeController(pod)))) {
                nodes.put(member, node);
            }
        }
        return new DeadNodes(
                Map.copyOf(nodes),
                "-n " + model.namespace() + " -l " + Labels.CLUSTER + "=" + model.name(),
                LostNode.holdsDisks(model.existing()));
    }

    /**
     * Kubernetes marks the ready pods of a dead node as unready and changes nothing else, while a kubelet gives a reason.
     * This needs no right to read nodes.
     */
    private static boolean isMarkedByNodeController(Pod pod) {
        List<PodCondition> conditions =
                pod.getStatus() == null ? List.of() : pod.getStatus().getConditions();
        return conditions.stream().anyMatch(condition -> is(condition, "ContainersReady", "True"))
                && conditions.stream()
                        .anyMatch(condition -> is(condition, "Ready", "False") && condition.getReason() == null);
    }

    private static boolean is(PodCondition condition, String type, String status) {
        return type.equals(condition.getType()) && status.equals(condition.getStatus());
    }

    public boolean hosts(String member) {
        return nodes.containsKey(member);
    }

    /** Names one node and the way out, as the end of a sentence; empty if no node is dead. */
    public Optional<String> advice() {
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        String node = Collections.min(nodes.values());
        List<String> members = nodes.keySet().stream()
                .filter(member -> nodes.get(member).equals(node))
                .sorted()
                .toList();
        return Optional.of("node " + node + " of " + UnreachableMembers.names(members)
                + " has stopped reporting: bring it back, or "
                + LostNode.advice(node, selection + " --field-selector spec.nodeName=" + node, holdDisks));
    }

    /** Why this pod cannot be replaced before a node is back or given up; empty if nothing of that kind holds it. */
    static Optional<PodHold> hold(RollView view, RollPod pod) {
        Map<String, String> nodes = view.dead().nodes();
        if (nodes.containsKey(pod.name())) {
            return Optional.of(PodHold.Kind.TURN.because(
                    pod.name() + " cannot end while node " + nodes.get(pod.name()) + " does not report"));
        }
        if (!view.raft() || !view.electors().contains(pod.name()) || pod.down()) {
            return Optional.empty();
        }
        List<String> lacking =
                view.electors().stream().filter(nodes::containsKey).sorted().toList();
        return lacking.isEmpty() || Majorities.canSpareOne(view.electors().size(), lacking.size())
                ? Optional.empty()
                : Optional.of(PodHold.Kind.MAJORITY.because(pod.name() + " cannot be evicted while node "
                        + nodes.get(lacking.getFirst()) + " of voter " + lacking.getFirst()
                        + " does not report, because the majority would be at risk"));
    }
}
