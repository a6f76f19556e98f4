package io.ringrift.agent.ratis;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.raft.failover.AdaptiveElectionTimeout;
import io.ringrift.agent.raft.failover.ElectionBackoff;
import io.ringrift.agent.raft.failover.FormerLeases;
import io.ringrift.agent.raft.failover.PreVoteTieBreak;
import io.ringrift.agent.raft.failover.SuccessorPriority;
import io.ringrift.agent.ratis.health.HealthMonitor;
import io.ringrift.agent.ratis.leader.Followers;
import io.ringrift.agent.ratis.leader.VoterRpc;
import io.ringrift.agent.ratis.settings.RaftSettings;
import io.ringrift.agent.ratis.transport.Sockets;
import io.ringrift.agent.ratis.transport.WireFactory;
import io.ringrift.agent.ratis.transport.WireSettings;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.finished.FinishedDamage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/** A real Ratis server with a real log. The test plays its two peers. */
final class LoneFollower implements AutoCloseable {
    static final String SELF = "n-0.00000001";
    static final String BEFORE = "n-1.00000001";
    static final String NOW = "n-2.00000001";
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

    final RaftServer server;
    /** The log syncs only while this is complete. */
    volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

    /** Entries are applied only while this is complete. */
    volatile CompletableFuture<Void> applying = CompletableFuture.completedFuture(null);

    private final EntryClock clock = new EntryClock(System::currentTimeMillis, System::nanoTime);
    private final InetSocketAddress at;
    private final Path root;

    LoneFollower(Path root) throws IOException {
        this(root, List.of(SELF, BEFORE, NOW));
    }

    /** @param voters none for a newcomer */
    LoneFollower(Path root, List<String> voters) throws IOException {
        this.root = root;
        at = new InetSocketAddress("127.0.0.1", FreePorts.take(1).getFirst());
        Parameters parameters = new Parameters();
        parameters.put(Followers.class.getName(), new Followers(), Followers.class);
        parameters.put(WireSettings.class.getName(), wire(SELF, at), WireSettings.class);
        List<RaftPeer> peers = voters.stream()
                .map(id -> RaftPeer.newBuilder().setId(id).setAddress(id).build())
                .toList();
        PeerHooks hooks = new PeerHooks() {
            @Override
            public void beforeSync() {
                disk.join();
            }

            @Override
            public void applied(LogEntryProto entry, ReplicatedState state) {
                applying.join();
            }
        };
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(SELF))
                .setProperties(RaftSettings.of(RaftTimes.of(RaftProfile.DEFAULT), root))
                .setParameters(parameters)
                .setStateMachine(new PeerStateMachine(clock, () -> {}, failure -> {}, index -> {}, () -> {}, hooks))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .build();
        server.start();
    }

    private WireSettings wire(String self, InetSocketAddress port) {
        return new WireSettings(
                self,
                port,
                peer -> Optional.of(new Address("127.0.0.1", at.getPort())).filter(address -> peer.equals(SELF)),
                Sockets.plain(),
                clock,
                new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT)),
                new ElectionBackoff(RaftTimes.of(RaftProfile.DEFAULT), Slowdown.NONE),
                new PreVoteTieBreak(RaftTimes.of(RaftProfile.DEFAULT)),
                new SuccessorPriority(),
                new FormerLeases(RaftTimes.of(RaftProfile.DEFAULT), System.nanoTime()),
                new HealthMonitor(
                        PeerId.parse(self).orElseThrow(),
                        RaftTimes.of(RaftProfile.DEFAULT),
                        root,
                        Slowdown.NONE,
                        () -> false,
                        () -> FinishedDamage.NONE));
    }

    /** The connections of one of its peers; they lead to this follower only. */
    WireFactory peer(String self) {
        return new WireFactory(new VoterRpc(), wire(self, new InetSocketAddress("127.0.0.1", 0)));
    }

    RaftServer.Division division() throws IOException {
        return server.getDivision(GROUP);
    }

    static RaftRpcRequestProto.Builder from(String leader) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(leader))
                .setReplyId(ByteString.copyFromUtf8(SELF))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP));
    }

    /** One entry of the leader's own term; nothing is committed. */
    static AppendEntriesRequestProto append(String leader, long term, long index, long termBefore) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(ReplicatedState.begin(index + 1, leader)))
                                .setClientId(ClientId.randomId().toByteString())
                                .setCallId(index)));
        if (index > 0) {
            request.setPreviousLog(
                    TermIndexProto.newBuilder().setTerm(termBefore).setIndex(index - 1));
        }
        return request.build();
    }

    @Override
    public void close() throws IOException {
        disk.complete(null);
        applying.complete(null);
        server.close();
    }
}
