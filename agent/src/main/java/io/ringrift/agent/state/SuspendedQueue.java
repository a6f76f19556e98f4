package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.NodeWork;
import java.util.List;

/**
 * A summary of one voter's state, from which the operator learns which pods are busy while the queue is off.
 *
 * @param appliedIndex the voter with the highest one knows most
 * @param empty whether the state has no keys, work, jobs or locks
 * @param nodes those that hold work or are cordoned
 */
public record SuspendedQueue(String group, long appliedIndex, boolean empty, long pending, List<NodeWork> nodes) {
    public static SuspendedQueue of(String group, long appliedIndex, ReplicatedState state) {
        Answer.Nodes all = state.work().cordons.list(state.nowMillis());
        long held = all.nodes().stream().mapToLong(NodeWork::held).sum();
        return new SuspendedQueue(group, appliedIndex, state.isEmpty(), all.unfinished() - held, all.nodes());
    }

    /** Returns the same summary with its ages counted up to {@code nowMillis}. */
    public SuspendedQueue at(long nowMillis) {
        List<NodeWork> aged = nodes.stream()
                .map(node -> new NodeWork(
                        node.node(), node.cordons(), node.held(), node.oldest(), Math.max(nowMillis, node.nowMillis())))
                .toList();
        return new SuspendedQueue(group, appliedIndex, empty, pending, aged);
    }
}
