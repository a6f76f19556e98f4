package io.ringrift.operator.node;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What the operator knows of the nodes.
 *
 * @param leaving the nodes that are not schedulable, by name
 * @param silent the nodes whose kubelet has stopped reporting
 */
public record NodeView(Access access, Map<String, Leaving> leaving, Set<String> silent) {
    public static final NodeView PENDING = new NodeView(Access.PENDING, Map.of(), Set.of());
    public static final NodeView FORBIDDEN = new NodeView(Access.FORBIDDEN, Map.of(), Set.of());

    /** For the status of a resource that sets {@code holdDrains} in vain. */
    public static final String NO_PERMISSION =
            "spec.work.holdDrains has no effect, because the operator may not list and"
                    + " watch nodes: upgrade its chart, with rbac.watchNodes=true if watch.namespaces is set";

    /** The API server's clock may be ahead of the operator's. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    /** Whether the nodes can be read. */
    public enum Access {
        /** The first list is outstanding. */
        PENDING,
        FORBIDDEN,
        GRANTED
    }

    /** A node that is not schedulable, and when the operator first saw it so. */
    public record Leaving(NodeState state, Instant since) {}

    /**
     * The state of a pod's node, as far as it concerns that pod. One that was created on a cordoned node tolerates it,
     * and so would its successor: moving it would never end.
     *
     * @param wasDraining what the status says of the pod; it holds until the nodes are listed
     */
    public NodeState stateFor(Optional<String> node, Instant podCreated, boolean wasDraining) {
        if (access == Access.PENDING && wasDraining) {
            return NodeState.DRAINING;
        }
        return node.map(leaving::get)
                .filter(known -> podCreated.isBefore(known.since().plus(CLOCK_SKEW)))
                .map(Leaving::state)
                .orElse(NodeState.SCHEDULABLE);
    }

    public boolean mayGoRegardless(Optional<String> node) {
        return node.map(leaving::get)
                .filter(known -> known.state().mayGoRegardless())
                .isPresent();
    }

    /** Whether an eviction of the pod may be held off. That needs the certainty that the operator would end the wait. */
    public boolean mayHold(Optional<String> node, Instant podCreated) {
        boolean tolerated = node.filter(leaving::containsKey).isPresent()
                && stateFor(node, podCreated, false) == NodeState.SCHEDULABLE;
        return access != Access.FORBIDDEN && !tolerated && !mayGoRegardless(node);
    }

    /** The same after that node was added or changed. */
    public NodeView with(Node node, Instant now) {
        String name = node.getMetadata().getName();
        NodeState state = NodeState.of(node);
        Instant since = leaving.containsKey(name) ? leaving.get(name).since() : now;
        boolean isSilent = node.getStatus() != null
                && node.getStatus().getConditions().stream()
                        .anyMatch(condition ->
                                "Ready".equals(condition.getType()) && "Unknown".equals(condition.getStatus()));
        return with(name, state == NodeState.SCHEDULABLE ? null : new Leaving(state, since), isSilent);
    }

    public NodeView without(String node) {
        return with(node, null, false);
    }

    public NodeView listed() {
        return new NodeView(Access.GRANTED, leaving, silent);
    }

    private NodeView with(String node, Leaving state, boolean isSilent) {
        if (Objects.equals(leaving.get(node), state) && silent.contains(node) == isSilent) {
            return this;
        }
        Map<String, Leaving> nextLeaving = new HashMap<>(leaving);
        nextLeaving.compute(node, (name, before) -> state);
        Set<String> nextSilent = new HashSet<>(silent);
        if (isSilent) {
            nextSilent.add(node);
        } else {
            nextSilent.remove(node);
        }
        return new NodeView(access, Map.copyOf(nextLeaving), Set.copyOf(nextSilent));
    }
}
