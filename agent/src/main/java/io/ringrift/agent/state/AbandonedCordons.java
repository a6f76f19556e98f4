package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.outside.OutsideWorkers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Lets the leader remove the cordons of outside workers that have gone. Unlike members, they never report leaving. */
public final class AbandonedCordons {
    /** A leader that has just started has heard nobody, so silence counts only from here. */
    private final Map<String, Long> watchedSince = new HashMap<>();

    /** @param hasToken whether a node is no member, and a valid token owns its id */
    public List<Command> next(ReplicatedState state, Predicate<String> hasToken, long nowMillis) {
        OutsideWorkers outside = state.work().requests.outside;
        Set<String> cordoned = state.work().cordons.nodes();
        watchedSince.keySet().retainAll(cordoned);
        cordoned.stream()
                .filter(node -> outside.heardMillis(node).isPresent() || hasToken.test(node))
                .forEach(node -> watchedSince.putIfAbsent(node, nowMillis));
        return watchedSince.entrySet().stream()
                .filter(node -> Math.max(
                                node.getValue(),
                                outside.heardMillis(node.getKey()).orElse(0))
                        <= nowMillis - OutsideWorkers.KEEP_MILLIS)
                .<Command>map(node -> new Command.UncordonNode(node.getKey(), Optional.empty()))
                .toList();
    }
}
