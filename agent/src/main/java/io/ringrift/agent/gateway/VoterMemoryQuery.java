package io.ringrift.agent.gateway;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.peers.PeerTransport.Ask;
import io.ringrift.agent.state.StateMemory;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the voters how much of the replicated state each has room for. */
public final class VoterMemoryQuery {
    /** What an agent says of itself in {@code /raft/status}. */
    private static final String ROOM = "state_room_bytes";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<AgentView> view;
    private final PeerTransport transport;
    private final long own = StateMemory.roomBytes(Runtime.getRuntime().maxMemory());

    public VoterMemoryQuery(Supplier<AgentView> view, PeerTransport transport) {
        this.view = view;
        this.transport = transport;
    }

    /** What this node has room for, in bytes. */
    public long own() {
        return own;
    }

    /** In bytes, one for each voter. Fails where one does not answer, or runs a version that does not say it. */
    public Future<List<Long>> ask() {
        List<Future<Long>> rooms = askEach();
        return Future.all(rooms).map(all -> rooms.stream().map(Future::result).toList());
    }

    /** Like {@link #ask}, but leaves out the voters that do not say it. */
    public Future<List<Long>> askThoseWhoAnswer() {
        List<Future<Long>> rooms = askEach();
        return Future.join(rooms)
                .transform(all -> Future.succeededFuture(rooms.stream()
                        .filter(Future::succeeded)
                        .map(Future::result)
                        .toList()));
    }

    private List<Future<Long>> askEach() {
        AgentView seen = view.get();
        return seen.voters().stream()
                .map(voter -> voter.equals(seen.nodeId()) ? Future.succeededFuture(own) : room(seen, voter))
                .toList();
    }

    private Future<Long> room(AgentView seen, String voter) {
        Optional<Address> address = Course.address(seen, voter);
        return address.isEmpty()
                ? Future.failedFuture("nobody knows where " + voter + " is")
                : transport
                        .exchange(
                                address.get(),
                                new Ask(HttpMethod.GET, "/raft/status", Optional.empty(), Buffer.buffer()),
                                TIMEOUT)
                        .map(answer -> Optional.ofNullable(
                                        answer.body().toJsonObject().getLong(ROOM))
                                .orElseThrow(() -> new IllegalStateException(voter + " does not say its room")));
    }
}
