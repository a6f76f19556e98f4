package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.network.MessageFilter;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.ratis.storage.RaftDirectory;
import io.ringrift.agent.ratis.transport.Sockets;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;

/** Three real peers on real sockets, which have founded a group. */
public final class RealPeers implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(30);
    public static final List<PeerId> VOTERS = List.of(
            new PeerId("worker-0", "00000001"), new PeerId("worker-1", "00000002"), new PeerId("worker-2", "00000003"));

    public final Map<PeerId, Peer> peers = new LinkedHashMap<>();

    private final Path root;
    private final Function<PeerId, LongSupplier> clocks;
    private final RaftProfile profile;
    private final MessageFilter filter;
    final Map<PeerId, Address> addresses = new HashMap<>();
    final Map<PeerId, RaftServer.Division> divisions = new HashMap<>();
    volatile Slowdown slowdown = Slowdown.NONE;
    private long epoch;

    /** @param clocks the wall clock of each */
    public RealPeers(Path root, Function<PeerId, LongSupplier> clocks) throws IOException {
        // Tests share their cores with others: no leader is taken away because it had to wait for one.
        this(root, clocks, RaftProfile.THROTTLED, MessageFilter.NONE);
    }

    RealPeers(Path root, RaftProfile profile, MessageFilter filter) throws IOException {
        this(root, voter -> System::currentTimeMillis, profile, filter);
    }

    private RealPeers(Path root, Function<PeerId, LongSupplier> clocks, RaftProfile profile, MessageFilter filter)
            throws IOException {
        this.root = root;
        this.profile = profile;
        this.filter = filter;
        this.clocks = clocks;
        List<Integer> ports = FreePorts.take(VOTERS.size());
        VOTERS.forEach(voter -> addresses.put(voter, new Address("127.0.0.1", ports.get(VOTERS.indexOf(voter)))));
        for (PeerId voter : VOTERS) {
            RaftDirectory directory = directory(voter);
            directory.begin(directory.open(), plan(voter, PeerPlan.Way.FOUND));
            peers.put(voter, peer(voter, PeerPlan.Way.FOUND));
        }
    }

    /** Starts one. */
    public Peer peer(PeerId voter, PeerPlan.Way way) throws IOException {
        return start(plan(voter, way));
    }

    public Peer start(PeerPlan plan) throws IOException {
        PeerId voter = plan.self();
        return new RatisPeer(
                plan,
                new RatisPeer.Place(
                        directory(voter),
                        "127.0.0.1",
                        addresses.get(voter).port(),
                        Sockets.plain().filteredBy(filter),
                        new EntryClock(clocks.apply(voter), System::nanoTime),
                        cpuTime -> slowdown.timeFor(cpuTime),
                        new PeerHooks() {
                            @Override
                            public void started(RaftServer.Division division) {
                                divisions.put(voter, division);
                            }
                        }),
                addresses,
                () -> {},
                why -> {});
    }

    private PeerPlan plan(PeerId voter, PeerPlan.Way way) {
        return new PeerPlan(voter, 1, VOTERS, way, profile);
    }

    public PeerId awaitLeader() {
        return await().atMost(PATIENCE)
                .until(
                        () -> peers.entrySet().stream()
                                .filter(peer -> peer.getValue().report().leads())
                                .map(Map.Entry::getKey)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    static List<PeerId> without(PeerId voter) {
        return VOTERS.stream().filter(other -> !other.equals(voter)).toList();
    }

    /** Addresses at which no peer listens. A missing address would leave the connection open. */
    Map<PeerId, Address> unreachable() {
        Address closed = new Address("127.0.0.1", FreePorts.take(1).getFirst());
        Map<PeerId, Address> wrong = new HashMap<>(addresses);
        wrong.replaceAll((peer, right) -> closed);
        return wrong;
    }

    void awaitCaughtUp(PeerId leader, PeerId follower) {
        await().atMost(PATIENCE)
                .until(() ->
                        peers.get(leader).report().followers().get(follower).behind() == 0);
    }

    /** Begins an epoch and has this command applied under it. */
    public void write(PeerId leader, Command command) throws Exception {
        Peer peer = peers.get(leader);
        epoch += 2;
        peer.propose(ReplicatedState.begin(epoch, leader.nodeId()))
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
        byte[] entry = ReplicatedState.batch(
                epoch, peer.clock().millis(), List.of(StateRequest.of(command).encode()));
        assertThat(peer.propose(entry)
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS)
                        .accepted())
                .isTrue();
    }

    @Override
    public void close() {
        peers.values().forEach(Peer::close);
    }

    public RaftDirectory directory(PeerId voter) {
        return new RaftDirectory(root.resolve(voter.toString()), "test", voter.nodeId(), new Random(1));
    }
}
