package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.NodeWork;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The nodes that get no new work, and reports of what nodes hold. */
public final class Cordons {
    static final int MAX_CORDONS = 10_000;
    static final int MAX_OWNERS = 8;

    private static final int NAMED_OF_ONE_NODE = 100;
    private static final int NAMED_OF_EACH_NODE = 3;

    private final WorkIndex index;
    /** By node, then by owner. */
    private final Map<String, Map<String, Cordon>> byNode = new TreeMap<>();

    /** All cordons; those that never expire come last. */
    private final NavigableSet<Cordon> byExpiry = new TreeSet<>(
            Comparator.comparingLong((Cordon cordon) -> cordon.expiresMillis().orElse(Long.MAX_VALUE))
                    .thenComparing(Cordon::node)
                    .thenComparing(Cordon::owner));

    Cordons(WorkIndex index) {
        this.index = index;
    }

    public Answer cordon(Command.CordonNode by, long now) {
        List<WorkItem> held = heldBy(by.node());
        if (by.ifIdle() && !held.isEmpty()) {
            throw busy(report(by.node(), held, 1, now));
        }
        Map<String, Cordon> present = byNode.getOrDefault(by.node(), Map.of());
        Cordon before = present.get(by.owner());
        if (before != null) {
            remove(before);
        } else if (present.size() >= MAX_OWNERS || byExpiry.size() >= MAX_CORDONS) {
            throw new Refused(
                    Answer.Code.LIMIT_EXCEEDED,
                    "The node " + by.node() + " has " + present.size() + " of at most " + MAX_OWNERS
                            + " cordons, and the cluster " + byExpiry.size() + " of at most " + MAX_CORDONS
                            + ". Remove one first (DELETE /members/ID/cordon).");
        }
        OptionalLong expires = by.ttlMillis().stream().map(ttl -> now + ttl).findFirst();
        put(new Cordon(by.node(), by.owner(), by.reason(), before == null ? now : before.sinceMillis(), expires));
        return new Answer.Node(report(by.node(), held, NAMED_OF_ONE_NODE, now));
    }

    private static Refused busy(NodeWork node) {
        String oldest = node.oldest().getFirst().id();
        return new Refused(
                Answer.Code.WRONG_STATE,
                "The node " + node.node() + " is not idle: it holds work " + oldest + ", " + node.held()
                        + " in all. Try again later, or leave out if_idle.",
                Map.of("node_id", node.node(), "held", Long.toString(node.held()), "work_id", oldest));
    }

    public Answer uncordon(String node, Optional<String> owner, long now) {
        of(node).stream()
                .filter(cordon -> owner.map(cordon.owner()::equals).orElse(true))
                .forEach(this::remove);
        return get(node, now);
    }

    public Answer get(String node, long now) {
        return new Answer.Node(report(node, heldBy(node), NAMED_OF_ONE_NODE, now));
    }

    /** Reports every node that holds work or is cordoned. */
    public Answer.Nodes list(long now) {
        Map<String, List<WorkItem>> held = new TreeMap<>();
        byNode.keySet().forEach(node -> held.put(node, new ArrayList<>()));
        index.held()
                .forEach(item -> item.claimant()
                        .ifPresent(node -> held.computeIfAbsent(node, same -> new ArrayList<>())
                                .add(item)));
        List<NodeWork> nodes = held.entrySet().stream()
                .map(node -> report(node.getKey(), node.getValue(), NAMED_OF_EACH_NODE, now))
                .toList();
        return new Answer.Nodes(
                nodes,
                index.count(WorkItem.Status.PENDING)
                        + nodes.stream().mapToLong(NodeWork::held).sum());
    }

    private NodeWork report(String node, List<WorkItem> held, int named, long now) {
        List<NodeWork.Item> oldest = held.stream()
                .sorted(WorkIndex.BY_CHANGE)
                .limit(named)
                .map(item -> new NodeWork.Item(
                        item.id(), item.type(), item.status() == WorkItem.Status.RUNNING, item.changedMillis()))
                .toList();
        return new NodeWork(node, of(node), held.size(), oldest, now);
    }

    private List<WorkItem> heldBy(String node) {
        return index.held().stream()
                .filter(item -> item.claimant().equals(Optional.of(node)))
                .toList();
    }

    public boolean isCordoned(String node) {
        return byNode.containsKey(node);
    }

    /** The nodes that are cordoned. */
    public Set<String> nodes() {
        return Set.copyOf(byNode.keySet());
    }

    /** The cordons of a node, by owner. */
    public List<Cordon> of(String node) {
        return List.copyOf(byNode.getOrDefault(node, Map.of()).values());
    }

    /** Removes all cordons of these nodes. */
    void clear(Set<String> nodes) {
        nodes.forEach(node -> of(node).forEach(this::remove));
    }

    /** Removes the cordons that have expired. */
    void advance(long now) {
        while (nextDeadline().orElse(Long.MAX_VALUE) <= now) {
            remove(byExpiry.first());
        }
    }

    /** Their owners could not renew them since {@code since}, so each gets back what it had left, up to a limit. */
    void prolong(long since, long now, long limitMillis) {
        for (Cordon cordon : List.copyOf(byExpiry)) {
            cordon.expiresMillis().ifPresent(end -> {
                long later = Math.max(end, now + Math.min(end - since, limitMillis));
                put(new Cordon(
                        cordon.node(), cordon.owner(), cordon.reason(), cordon.sinceMillis(), OptionalLong.of(later)));
            });
        }
    }

    public OptionalLong nextDeadline() {
        return byExpiry.isEmpty() ? OptionalLong.empty() : byExpiry.first().expiresMillis();
    }

    /** Cordons belong to the running pods, so a restore keeps the present ones. */
    void continueFrom(Cordons before) {
        clear(nodes());
        before.byExpiry.forEach(this::put);
    }

    /** In the order of a snapshot; a view that is not to be changed. */
    public Collection<Cordon> all() {
        return byExpiry;
    }

    public TableReader rows(RowCodec<Cordon> codec) {
        return new TableReader(in -> {}, in -> put(codec.read(in)));
    }

    private void put(Cordon cordon) {
        Cordon before =
                byNode.computeIfAbsent(cordon.node(), node -> new TreeMap<>()).put(cordon.owner(), cordon);
        if (before != null) {
            byExpiry.remove(before);
        }
        byExpiry.add(cordon);
    }

    private void remove(Cordon cordon) {
        byExpiry.remove(cordon);
        Map<String, Cordon> ofNode = byNode.get(cordon.node());
        ofNode.remove(cordon.owner());
        if (ofNode.isEmpty()) {
            byNode.remove(cordon.node());
        }
    }
}
