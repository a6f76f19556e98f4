package io.ringrift.agent.gateway.leader;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.peers.PeerTransport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Asks the voters who leads while a distant leader does not answer. A new leader needs a connection to announce itself,
 * and a member needs another to forward requests; with TLS that is six round trips in a row. Asking opens the member's
 * connections during the election, and makes the announcement unnecessary. On the gateway's event loop only.
 */
public final class LeaderFinder {
    /** The handshakes of more members would slow the election down. */
    private static final int MOST_MEMBERS = 100;

    private static final long PAUSE_MILLIS = 25;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** By then this node has heard from the leader itself, or the answer is out of date. */
    private static final Duration TRUSTED = Duration.ofSeconds(3);

    private final Vertx vertx;
    private final Supplier<AgentView> view;
    private final Supplier<Duration> clock;
    private final PeerTransport transport;
    private final Runnable onFound;
    private final OverdueForwards forwards = new OverdueForwards();
    private final Set<Address> asking = new HashSet<>();
    private Optional<Found> found = Optional.empty();
    private boolean scheduled;

    private record Found(Address leader, long epoch, Duration until) {}

    /**
     * @param transport the one that forwards requests, so that they find its connections open
     * @param onFound called when {@link #newerLeader} has changed
     */
    public LeaderFinder(
            Vertx vertx,
            Supplier<AgentView> view,
            Supplier<Duration> clock,
            PeerTransport transport,
            Runnable onFound) {
        this.vertx = vertx;
        this.view = view;
        this.clock = clock;
        this.transport = transport;
        this.onFound = onFound;
    }

    /** Watches the answer to a forwarded request that the leader should answer at once. */
    public void watch(Future<?> answer) {
        Duration sentAt = clock.get();
        forwards.sent(knownEpoch(), sentAt);
        answer.onComplete(result -> {
            if (result.succeeded()) {
                forwards.answered(sentAt, clock.get());
            } else {
                forwards.failed();
            }
        });
        if (!scheduled) {
            search();
        }
    }

    /** The leader that a voter has named, until this node knows as much itself. */
    public Optional<Address> newerLeader() {
        found = found.filter(
                leader -> leader.epoch > followedEpoch() && clock.get().compareTo(leader.until) < 0);
        return found.map(Found::leader);
    }

    private long followedEpoch() {
        Leadership leadership = view.get().leadership();
        // Without a leader, the epoch may be one that this node has only promised so far.
        return leadership.leader().isPresent() ? leadership.epoch() : leadership.epoch() - 1;
    }

    private long knownEpoch() {
        return newerLeader().isPresent()
                ? found.orElseThrow().epoch
                : view.get().leadership().epoch();
    }

    private void search() {
        Duration now = clock.get();
        AgentView seen = view.get();
        Optional<Duration> start =
                seen.members().size() > MOST_MEMBERS ? Optional.empty() : forwards.searchAt(knownEpoch(), now);
        scheduled = start.isPresent();
        if (!scheduled) {
            return;
        }
        long wait = start.get().minus(now).toMillis();
        if (wait <= 0) {
            seen.members().stream()
                    .filter(member -> !member.nodeId().equals(seen.nodeId()))
                    .filter(member -> seen.voters().contains(member.nodeId()))
                    .forEach(this::ask);
        }
        vertx.setTimer(wait > 0 ? wait : PAUSE_MILLIS, due -> search());
    }

    /** Only a voter's word about itself counts, because the others may still name the former leader. */
    private void ask(Member voter) {
        voter.address()
                .map(Address::of)
                .filter(asking::add)
                .ifPresent(address -> transport
                        .exchange(address, PeerTransport.Ask.get("/leader"), TIMEOUT)
                        .map(answer -> epochLedBy(voter.nodeId(), answer.body().toJsonObject()))
                        .onComplete(result -> {
                            asking.remove(address);
                            if (result.succeeded()) {
                                take(address, result.result());
                            }
                        }));
    }

    /** Returns 0 unless the document names this node as Raft's leader. */
    private static long epochLedBy(String nodeId, JsonObject document) {
        boolean leads = nodeId.equals(document.getString("leader")) && "raft".equals(document.getString("source"));
        return leads ? document.getLong("epoch", 0L) : 0;
    }

    private void take(Address leader, long epoch) {
        long known = newerLeader().isPresent() ? found.orElseThrow().epoch : followedEpoch();
        if (epoch > Math.max(0, known)) {
            found = Optional.of(new Found(leader, epoch, clock.get().plus(TRUSTED)));
            onFound.run();
        }
    }
}
