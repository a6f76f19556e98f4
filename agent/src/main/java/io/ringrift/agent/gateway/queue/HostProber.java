package io.ringrift.agent.gateway.queue;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.peers.ClosedConnection;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.state.HostWatch;
import io.ringrift.agent.state.Housekeeping;
import io.vertx.core.internal.ContextInternal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Probes the hosts of FAILED members for a {@link HostWatch}, and sums up the members for the leader. Thread-safe. */
public final class HostProber {
    private final ContextInternal context;
    private final PeerTransport transport;
    private final HostWatch watch = new HostWatch();

    /** The probes run on {@code context}. */
    public HostProber(ContextInternal context, PeerTransport transport) {
        this.context = context;
        this.transport = transport;
    }

    /**
     * Starts the probes that are due, and returns what is known so far.
     *
     * @param watched the nodes whose host matters
     */
    public synchronized Housekeeping.Members look(List<Member> members, Set<String> watched, long nowMillis) {
        Predicate<Member> failed = member -> member.state() == MemberState.FAILED;
        Predicate<Member> left = member -> member.state() == MemberState.LEFT;
        Predicate<Member> living = failed.or(left).negate();
        List<Member> matter = members.stream()
                .filter(member -> watched.contains(member.nodeId()))
                .toList();
        watch.update(addresses(matter, failed), addresses(matter, living), nowMillis)
                .forEach(probe -> context.runOnContext(here -> send(probe)));
        return new Housekeeping.Members(
                ids(members, living), ids(members, failed), ids(members, left), watch.restarting(), watch.replaced());
    }

    /** To be called while this node does not lead. */
    public synchronized void forget() {
        watch.clear();
    }

    private void send(HostWatch.Probe probe) {
        ClosedConnection.retryOnce(() -> transport.exchange(
                        Address.of(probe.address()), PeerTransport.Ask.get("/health/live"), HostWatch.INTERVAL))
                .onComplete(result -> probed(probe, result.succeeded() || ClosedConnection.isRefusal(result.cause())));
    }

    private synchronized void probed(HostWatch.Probe probe, boolean hostIsThere) {
        watch.probed(probe, hostIsThere);
    }

    private static Set<String> ids(List<Member> members, Predicate<Member> which) {
        return members.stream().filter(which).map(Member::nodeId).collect(Collectors.toSet());
    }

    private static Map<String, String> addresses(List<Member> members, Predicate<Member> which) {
        Map<String, String> addresses = new HashMap<>();
        members.stream()
                .filter(which)
                .forEach(member -> member.address().ifPresent(address -> addresses.put(member.nodeId(), address)));
        return addresses;
    }
}
