package io.ringrift.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.ConfigStatus;
import io.ringrift.agent.config.parser.Inputs;
import io.ringrift.agent.coordinator.Boot;
import io.ringrift.agent.coordinator.HybridCoordinator;
import io.ringrift.agent.coordinator.io.RaftPort;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.election.bully.Remembered;
import io.ringrift.agent.election.io.EpochStore;
import io.ringrift.agent.membership.SwimOff;
import io.ringrift.agent.network.MessageFilter;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.ratis.PeerHooks;
import io.ringrift.agent.ratis.RaftHost;
import io.ringrift.agent.ratis.RaftSetup;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leader that wakes from a pause answers requests before its loop runs, so its view must check the lease itself. */
class PausedLoopTest {
    @TempDir
    private Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<Duration> leaseEnd = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private volatile boolean raftHasLease = true;
    private HybridCoordinator core;
    private RaftHost raft;

    @AfterEach
    void stop() {
        resumed.complete(null);
        raft.close();
        vertx.close().await();
    }

    @ParameterizedTest
    @EnumSource
    void theLeaderStopsActingWhenTheMembersLeaseEnds(Leadership.Source source) {
        CoreLoop loop = pausedLeader(source);
        assertThat(leaseEnd.join().minus(loop.now())).isLessThanOrEqualTo(Duration.ofSeconds(10));

        nanos.set(leaseEnd.join().toNanos() - 1);
        assertThat(loop.view().mayAct()).isTrue();
        nanos.incrementAndGet();
        assertThat(loop.view().mayAct()).isFalse();
        assertThat(loop.view().leadership().leader()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void onlyRaftsLeaderStopsActingWhenTheVotersLeaseEnds(Leadership.Source source) {
        CoreLoop loop = pausedLeader(source);

        raftHasLease = false;

        assertThat(loop.view().mayAct()).isEqualTo(source != Leadership.Source.RAFT);
        assertThat(loop.view().leadership().leader()).contains("n0");
    }

    /** Runs a cluster of one until it leads, and then blocks its loop. */
    private CoreLoop pausedLeader(Leadership.Source source) {
        AgentConfig config = Inputs.config(
                "RINGRIFT_NODE_ID=n0",
                "RINGRIFT_BIND_ADDR=127.0.0.1",
                "RINGRIFT_DATA_DIR=" + directory,
                "RINGRIFT_CONSENSUS_MODE=" + source.name().toLowerCase(Locale.ROOT),
                "RINGRIFT_RAFT_ENABLED=" + (source == Leadership.Source.RAFT),
                "RINGRIFT_RAFT_PORT=" + FreePorts.take(1).getFirst(),
                "RAFT_VOTERS=n0");
        raft = RaftSetup.host(config, Optional.empty(), Slowdown.NONE, MessageFilter.NONE, PeerHooks.NONE);
        core = new HybridCoordinator(
                new Boot("0.11.0", 1, 1_000, Remembered.NOTHING, false, Optional.empty()),
                config,
                new ConfigStatus(OptionalLong.empty(), Optional.empty()),
                new SwimOff(),
                RandomGenerator.getDefault(),
                Duration.ZERO);
        CoreLoop loop = new CoreLoop(
                vertx,
                nanos::get,
                _ -> core,
                new PeerTransport(vertx, Optional.empty(), Optional::empty),
                EpochStore.open(directory).store(),
                new EventLog("n0", System.getLogger("test")),
                _ -> {});
        loop.drive(new GivenLease());
        loop.onView(view -> {
            if (view.mayAct() && view.leadership().source().equals(Optional.of(source))) {
                leaseEnd.complete(core.leaseEnd(view.now()).orElseThrow());
                resumed.join();
            }
        });
        loop.start();
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    nanos.addAndGet(Duration.ofMillis(100).toNanos());
                    loop.wake();
                    return leaseEnd.isDone();
                });
        return loop;
    }

    /** The real peer, whose lease the test decides. */
    private final class GivenLease implements RaftPort {
        @Override
        public void carryOut(RaftOrder order) {
            raft.carryOut(order);
        }

        @Override
        public void follow(Consumer<RaftReport> follower) {
            raft.follow(follower);
        }

        @Override
        public boolean hasLease(long epoch) {
            return raftHasLease;
        }
    }
}
