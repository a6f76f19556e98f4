package io.ringrift.agent.state.outside;

import io.ringrift.agent.state.model.NodeWork;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.OutsideWorker;
import io.ringrift.agent.state.model.WorkItem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** When each worker with a limited token was last heard. This affects no entry's result, so it is in no snapshot. */
public final class OutsideWorkers {
    /** A worker that is silent for this long is taken to be gone. */
    public static final long KEEP_MILLIS = 3_600_000;

    private static final int MAX_WORKERS = 2_000;

    /** Oldest first. */
    private final SequencedMap<String, Long> heard = new LinkedHashMap<>();

    public void heard(String node, long now) {
        heard.putLast(node, now);
        while (heard.size() > MAX_WORKERS || heard.firstEntry().getValue() + KEEP_MILLIS <= now) {
            heard.pollFirstEntry();
        }
    }

    public OptionalLong heardMillis(String node) {
        return heard.containsKey(node) ? OptionalLong.of(heard.get(node)) : OptionalLong.empty();
    }

    /** @param busy all nodes that hold work or are cordoned */
    public QueueAnswers.Outside list(List<NodeWork> busy, List<WorkItem> held, long now) {
        Set<String> nodes = new TreeSet<>(heard.keySet());
        nodes.removeIf(node -> heard.get(node) + KEEP_MILLIS <= now);
        held.stream()
                .filter(WorkItem::isHeldWithToken)
                .forEach(item -> item.claimant().ifPresent(nodes::add));
        Map<String, NodeWork> work = busy.stream().collect(Collectors.toMap(NodeWork::node, node -> node));
        return new QueueAnswers.Outside(nodes.stream()
                .map(node -> new OutsideWorker(
                        work.getOrDefault(node, new NodeWork(node, List.of(), 0, List.of(), now)), heardMillis(node)))
                .toList());
    }
}
