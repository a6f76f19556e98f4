package io.ringrift.agent.ratis;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftRole;
import io.ringrift.agent.raft.VoterLinks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Keeps open the connections over which a follower would ask for votes, so that an election does not wait for a TLS
 * handshake, and so that it is known beforehand whether they work. For use on the host's one thread only.
 */
final class VoterConnections {
    private final AtomicBoolean underWay = new AtomicBoolean();
    private final Consumer<Runnable> aside;
    private VoterLinks links = new VoterLinks();
    private Optional<Peer> connected = Optional.empty();

    /** @param aside runs what blocks */
    VoterConnections(Consumer<Runnable> aside) {
        this.aside = aside;
    }

    VoterConnections() {
        this(work -> Thread.ofPlatform().daemon().name("ringrift-raft-connect").start(work));
    }

    /** Sends the probes that are due, and returns whom the peer reaches. To be called twice a second at least. */
    Optional<VoterLinks.Reach> follow(Peer peer, RaftReport report, Duration now) {
        if (connected.filter(peer::equals).isEmpty()) {
            connected = Optional.of(peer);
            links = new VoterLinks();
        }
        links.observe(report, peer::answers);
        List<PeerId> due = underWay.get() ? List.of() : links.takeDue(now);
        // A leader's heartbeats are its probes.
        if (!due.isEmpty() && report.role() != RaftRole.LEADER) {
            List<Runnable> probes =
                    due.stream().map(voter -> probe(peer, voter, report)).toList();
            underWay.set(true);
            aside.accept(() -> send(probes));
        }
        return links.reach();
    }

    /**
     * A greeting also keeps the code of elections warm. But it blocks, disturbs an election, and makes Ratis check
     * whether a leader should step down. So it goes only from follower to follower, and only to one that answers.
     */
    private Runnable probe(Peer peer, PeerId voter, RaftReport report) {
        boolean follows =
                report.leader().filter(leader -> !leader.equals(voter.nodeId())).isPresent();
        return follows && links.isReached(voter) ? () -> peer.greet(voter) : () -> peer.ping(voter);
    }

    private void send(List<Runnable> probes) {
        try {
            probes.forEach(Runnable::run);
        } finally {
            underWay.set(false);
        }
    }
}
