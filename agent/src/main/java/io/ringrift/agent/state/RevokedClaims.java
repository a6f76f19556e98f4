package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.WorkItem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lets the leader take back the work items of tokens that were revoked or have expired. This costs no attempt. */
public final class RevokedClaims {
    /** A new token may reach the leader last, and the worker of a revoked one needs a heartbeat to hear of it. */
    static final long GRACE_MILLIS = 20_000;

    private final Map<String, Long> withoutTokenSince = new HashMap<>();

    /** @param hasToken whether a valid token owns a node id */
    public List<Command> next(ReplicatedState state, Predicate<String> hasToken, long nowMillis) {
        List<WorkItem> held =
                state.work().held().stream().filter(WorkItem::isHeldWithToken).toList();
        Set<String> revoked = held.stream()
                .map(RevokedClaims::node)
                .distinct()
                .filter(hasToken.negate())
                .collect(Collectors.toSet());
        withoutTokenSince.keySet().retainAll(revoked);
        revoked.forEach(node -> withoutTokenSince.putIfAbsent(node, nowMillis));
        return held.stream()
                .filter(item -> nowMillis - withoutTokenSince.getOrDefault(node(item), nowMillis) >= GRACE_MILLIS)
                .<Command>map(
                        item -> new Command.InterruptWork(item.id(), node(item), item.attempt(), Optional.empty()))
                .toList();
    }

    private static String node(WorkItem held) {
        return held.claimant().orElseThrow();
    }
}
