package io.ringrift.agent.ratis;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.coordinator.LeadRehearsal;
import io.ringrift.agent.logging.LoggerNames;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.ratis.storage.GroupDirectory;
import io.ringrift.agent.ratis.storage.RaftDirectory;
import io.ringrift.agent.ratis.transport.Sockets;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * A group of two peers in this process, of which each leads once. Java links code when it runs first: a voter that has never led needs twice as long to
 * take over from a leader that died.
 */
final class Rehearsal implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LoggerNames.REHEARSAL);
    private static final List<PeerId> VOTERS = List.of(new PeerId("first", "1"), new PeerId("second", "2"));
    private static final Command WRITE = new Command.PutKey("rehearsal", new byte[0], OptionalLong.empty());
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final long LOOK_NANOS = 2_000_000;

    /** Several times what it takes, in bytes of the heap: an agent whose state fills that must not end by a rehearsal. */
    private static final long HEAP = 16 << 20;

    private final Path root;
    private final RandomGenerator random;
    private final Map<PeerId, RatisPeer> peers = new LinkedHashMap<>();
    private long epoch;

    private Rehearsal(Path root, RandomGenerator random) {
        this.root = root;
        this.random = random;
    }

    /**
     * Has this node's coordinator lead as well. Blocks for a few seconds, leaves nothing behind, and does not fail.
     *
     * @param root a directory that is nobody else's
     * @param config this node's
     * @return whether all of it came to lead
     */
    static boolean run(Path root, AgentConfig config, RandomGenerator random) {
        Runtime java = Runtime.getRuntime();
        if (java.maxMemory() - java.totalMemory() + java.freeMemory() < HEAP) {
            return false;
        }
        try {
            return LeadRehearsal.run(config, random).isPresent() && run(root, random);
        } catch (IOException | RuntimeException notNow) {
            LOG.log(Level.DEBUG, "[Raft] The lead was not rehearsed: {0}", notNow.toString());
            return false;
        }
    }

    private static boolean run(Path root, RandomGenerator random) throws IOException {
        GroupDirectory.delete(root);
        try (Rehearsal rehearsal = new Rehearsal(root, random)) {
            rehearsal.begin();
            PeerId leader = rehearsal.awaitLeader(VOTERS);
            List<PeerId> other =
                    VOTERS.stream().filter(voter -> !voter.equals(leader)).toList();
            rehearsal.peers.get(other.getFirst()).stand(leader);
            // Whoever leads at the end is closed first: it would say that nobody hears it.
            rehearsal.peers.remove(rehearsal.awaitLeader(other)).close();
            return true;
        } catch (TimeoutException | ExecutionException | InterruptedException slow) {
            LOG.log(Level.DEBUG, "[Raft] The lead was rehearsed in part: {0}", slow.toString());
            return false;
        } finally {
            GroupDirectory.delete(root);
        }
    }

    private void begin() throws IOException {
        String host = InetAddress.getLoopbackAddress().getHostAddress();
        Map<PeerId, Address> addresses = new LinkedHashMap<>();
        for (PeerId voter : VOTERS) {
            RaftDirectory directory =
                    new RaftDirectory(root.resolve(voter.nodeId()), "rehearsal", voter.nodeId(), random);
            PeerPlan plan = new PeerPlan(voter, 1, VOTERS, PeerPlan.Way.FOUND, RaftProfile.DEFAULT);
            directory.begin(directory.open(), plan);
            EntryClock clock = new EntryClock(System::currentTimeMillis, System::nanoTime);
            RatisPeer.Place place = new RatisPeer.Place(directory, host, 0, Sockets.plain(), clock);
            RatisPeer peer = new RatisPeer(plan, place, Map.of(), () -> {}, why -> {});
            peers.put(voter, peer);
            addresses.put(voter, new Address(host, peer.port()));
        }
        peers.values().forEach(peer -> peer.addresses(addresses));
    }

    /** Waits until one of these leads, and has it begin an epoch and write a key. */
    private PeerId awaitLeader(List<PeerId> these) throws TimeoutException, ExecutionException, InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < end) {
            for (PeerId voter : these) {
                RatisPeer peer = peers.get(voter);
                if (peer.report().leads()) {
                    await(peer.propose(ReplicatedState.begin(++epoch, voter.nodeId())));
                    LocalLog log = new LocalLog(voter.nodeId(), () -> Optional.of(peer), peer::report, () -> {});
                    log.act(Optional.of(epoch));
                    await(log.submit(List.of(StateRequest.of(WRITE).encode())));
                    return voter;
                }
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        throw new TimeoutException("none of " + these + " leads within " + PATIENCE.toSeconds() + " s");
    }

    private static void await(CompletionStage<?> answer)
            throws TimeoutException, ExecutionException, InterruptedException {
        answer.toCompletableFuture().get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        peers.values().forEach(Peer::close);
    }
}
