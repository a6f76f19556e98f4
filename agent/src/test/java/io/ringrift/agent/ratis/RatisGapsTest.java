package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.LoneFollower.BEFORE;
import static io.ringrift.agent.ratis.LoneFollower.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.state.ReplicatedState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rare cases that Ratis 3.3.1 gets wrong by itself. Each begins with ten uncommitted entries of term 1. */
@Tag("slow")
class RatisGapsTest {
    private static final int ENTRIES = 10;
    private static final long SNAPSHOT = 5;
    private static final String REPLACEMENT = "n-3.00000001";

    @TempDir
    private Path root;

    private LoneFollower follower;
    private RaftServerRpc leader;
    private RaftLog log;

    @BeforeEach
    void start() throws Exception {
        open();
        for (int index = 0; index < ENTRIES; index++) {
            follower.server
                    .appendEntriesAsync(LoneFollower.append(BEFORE, 1, index, 1))
                    .get(30, TimeUnit.SECONDS);
        }
    }

    private void open() throws IOException {
        follower = new LoneFollower(root);
        leader = follower.peer(NOW).newRaftServerRpc(follower.server);
        log = follower.division().getRaftLog();
    }

    @AfterEach
    void stop() throws IOException {
        leader.close();
        follower.close();
    }

    @Test
    void aLogThatGoesOnBehindTheLeadersSnapshotCanStillBeWritten() throws IOException {
        install(snapshot(1));

        append(LoneFollower.append(NOW, 3, ENTRIES, 1), ENTRIES);

        assertThat(log.getTermIndex(ENTRIES - 1).getTerm())
                .as("what it had acknowledged stays")
                .isEqualTo(1);
    }

    @Test
    void aLogThatContradictsTheLeadersSnapshotKeepsNoEntryThatItCouldPassOn() throws IOException {
        install(snapshot(2));

        append(LoneFollower.append(NOW, 3, SNAPSHOT + 1, 2), SNAPSHOT + 1);

        for (long index = 0; index <= SNAPSHOT; index++) {
            assertThat(log.getTermIndex(index)).as("entry %d", index).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {ENTRIES - 2, ENTRIES - 1, ENTRIES, ENTRIES + 4})
    void aFollowerThatWasKilledBeforeItPurgedItsLogTakesTheEntriesBehindItsSnapshot(int index) throws IOException {
        Path snapshots = follower.division()
                .getRaftStorage()
                .getStorageDir()
                .getStateMachineDir()
                .toPath();
        stop();
        try (OutputStream received = Files.newOutputStream(snapshots.resolve("snapshot.1_" + index))) {
            new ReplicatedState().snapshot().writeTo(received::write);
        }
        open();

        int next = Math.max(index + 1, ENTRIES);
        assertThat(log.getNextIndex())
                .as("no entry behind the snapshot is lost")
                .isEqualTo(next);
        append(LoneFollower.append(NOW, 3, next, 1), next);
    }

    @Test
    void aFollowerReportsNoCommitOfAnEntryThatIsNotOnItsDisk() throws IOException {
        follower.disk = new CompletableFuture<>();
        var _ = follower.server.appendEntriesAsync(LoneFollower.append(BEFORE, 1, ENTRIES, 1));
        await().atMost(RealPeers.PATIENCE).until(() -> log.getNextIndex() > ENTRIES);
        AppendEntriesRequestProto heartbeat = LoneFollower.append(NOW, 3, ENTRIES + 1, 1).toBuilder()
                .clearEntries()
                .setLeaderCommit(ENTRIES)
                .build();

        assertThat(sendUntilCommitted(heartbeat, ENTRIES - 1).getFollowerCommit())
                .isEqualTo(ENTRIES - 1);
    }

    @Test
    void aSnapshotWaitsWhileAnEarlierOneIsRead() throws IOException {
        follower.division().getStateMachine().pause();

        await().atMost(RealPeers.PATIENCE)
                .untilAsserted(() -> assertThatThrownBy(
                                () -> leader.installSnapshot(snapshot(2).build()))
                        .hasMessageContaining("still reading an earlier snapshot"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4})
    void aRequestFromTheStartOfTheLogCommitsOnlyItsOwnEntries(int shared) throws IOException {
        AppendEntriesRequestProto.Builder request = heartbeatFromStart();
        for (int index = 0; index < shared; index++) {
            request.addEntries(log.get(index));
        }

        sendUntilCommitted(request.build(), shared - 1);

        assertThat(log.getLastCommittedIndex()).isEqualTo(shared - 1);
        append(LoneFollower.append(NOW, 3, shared, 1), shared);
    }

    @Test
    void aFirstEntryThatAnEarlierVersionCommittedWronglyIsReplacedAfterARestart() throws Exception {
        // Up to 0.8.0, Ratis got the requests unchanged.
        follower.server.appendEntriesAsync(firstEntry(BEFORE, 2)).get(30, TimeUnit.SECONDS);
        follower.server.appendEntriesAsync(heartbeatFromStart().build()).get(30, TimeUnit.SECONDS);
        await().atMost(RealPeers.PATIENCE)
                .until(() -> follower.division().getInfo().getLastAppliedIndex() == 0);
        stop();
        assertThat(root).isDirectoryRecursivelyContaining("glob:**/snapshot.2_0");
        open();

        append(firstEntry(NOW, 3), 0);
        append(LoneFollower.append(NOW, 3, 1, 3), 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aChangeOfVotersTakesEffectAlthoughItReplacesEntries(int shared) throws IOException {
        AppendEntriesRequestProto request = LoneFollower.append(NOW, 3, shared, 1).toBuilder()
                .setEntries(0, presentVoters(3, shared))
                .addEntries(changedVoters(shared + 1))
                .setLeaderCommit(shared + 1)
                .build();

        // One reply is enough, because a repeated request would hide the fault.
        sendUntilCommitted(request, RaftLog.INVALID_LOG_INDEX);

        assertVotersHaveChanged();
        append(request, shared + 1);
    }

    @Test
    void aDeposedLeadersSnapshotDoesNotUndoAChangeOfVoters() throws IOException {
        var late = snapshot(1)
                .setServerRequest(LoneFollower.from(BEFORE))
                .setLeaderTerm(1)
                .setLastRaftConfigurationLogEntryProto(presentVoters(1, 0));
        changeVoters();

        assertThat(send(late).getServerReply().getSuccess()).isFalse();

        assertVotersHaveChanged();
    }

    @Test
    void aLateSnapshotOfThePresentLeaderDoesNotUndoItEither() throws IOException {
        var late = snapshot(1).setLastRaftConfigurationLogEntryProto(presentVoters(1, 0));
        changeVoters();

        install(late);

        assertVotersHaveChanged();
    }

    @ParameterizedTest
    @ValueSource(longs = {SNAPSHOT - 1, SNAPSHOT + 3})
    void theVotersOfASnapshotOutlastTheNextEntryAndARestart(long votersIndex) throws IOException {
        install(snapshot(2).setLastRaftConfigurationLogEntryProto(changedVoters(votersIndex)));

        append(LoneFollower.append(NOW, 3, SNAPSHOT + 1, 2), SNAPSHOT + 1);
        assertVotersHaveChanged();
        stop();
        open();
        assertVotersHaveChanged();
    }

    @Test
    void aRepeatedEntryDoesNotUndoALaterChangeOfVoters() throws IOException {
        changeVoters();
        var repeated = LoneFollower.append(NOW, 3, 4, 1).toBuilder().setEntries(0, log.get(4));

        assertThat(sendUntilCommitted(repeated.build(), RaftLog.INVALID_LOG_INDEX)
                        .getMatchIndex())
                .isEqualTo(4);

        assertVotersHaveChanged();
    }

    private void changeVoters() throws IOException {
        var change = LoneFollower.append(NOW, 3, ENTRIES, 1).toBuilder().setEntries(0, changedVoters(ENTRIES));
        sendUntilCommitted(change.build(), RaftLog.INVALID_LOG_INDEX);
    }

    private LogEntryProto presentVoters(long term, long index) throws IOException {
        return LogProtoUtils.toLogEntryProto(follower.division().getRaftConf(), term, index);
    }

    private LogEntryProto changedVoters(long index) throws IOException {
        LogEntryProto.Builder changed = presentVoters(3, index).toBuilder();
        changed.getConfigurationEntryBuilder().getPeersBuilderList().stream()
                .filter(voter -> voter.getId().toStringUtf8().equals(BEFORE))
                .forEach(voter -> voter.setId(ByteString.copyFromUtf8(REPLACEMENT)));
        return changed.build();
    }

    private void assertVotersHaveChanged() throws IOException {
        assertThat(follower.division().getRaftConf().getCurrentPeers())
                .extracting(voter -> voter.getId().toString())
                .containsExactlyInAnyOrder(LoneFollower.SELF, NOW, REPLACEMENT);
    }

    /** The leader of term 3 has committed a whole log, and has not found an entry that the follower shares. */
    private static AppendEntriesRequestProto.Builder heartbeatFromStart() {
        return LoneFollower.append(NOW, 3, 0, 0).toBuilder().clearEntries().setLeaderCommit(ENTRIES);
    }

    /** A leader begins its term with the list of voters. */
    private AppendEntriesRequestProto firstEntry(String sender, long term) throws IOException {
        return LoneFollower.append(sender, term, 0, 0).toBuilder()
                .setEntries(0, presentVoters(term, 0))
                .build();
    }

    @Test
    void aLeaderGoesOnSendingAfterAnEntryWasPurgedInTheMiddleOfABatch() throws IOException {
        AtomicBoolean purged = new AtomicBoolean(true);
        RaftLog purging = proxy(RaftLog.class, (self, method, arguments) -> {
            boolean readsThird =
                    Set.of("get", "getEntryWithData").contains(method.getName()) && arguments[0].equals(2L);
            if (readsThird && purged.getAndSet(false)) {
                throw new RaftLogIOException("purged");
            }
            return method.invoke(log, arguments);
        });
        LogAppender appender = appenderOf(purging);

        assertThatThrownBy(() -> appender.newAppendEntriesRequest(1, false)).isInstanceOf(RaftLogIOException.class);

        assertThat(appender.newAppendEntriesRequest(2, false).getEntriesList())
                .extracting(LogEntryProto::getIndex)
                .startsWith(0L, 1L, 2L, 3L);
    }

    /** Sends this log to a newcomer that has nothing, and that was just sent a heartbeat. */
    @SuppressWarnings("unchecked")
    private LogAppender appenderOf(RaftLog sent) throws IOException {
        RaftServer.Division real = follower.division();
        RaftServer.Division division = proxy(
                RaftServer.Division.class,
                (self, method, arguments) ->
                        method.getName().equals("getRaftLog") ? sent : method.invoke(real, arguments));
        LeaderState state = proxy(
                LeaderState.class,
                (self, method, arguments) -> AppendEntriesRequestProto.newBuilder()
                        .addAllEntries((List<LogEntryProto>) arguments[1])
                        .build());
        FollowerInfo newcomer = proxy(FollowerInfo.class, (self, method, arguments) -> switch (method.getName()) {
            case "getName" -> NOW;
            case "getId" -> RaftPeerId.valueOf(NOW);
            case "getLastRpcSendTime" -> Timestamp.currentTime();
            default -> 0L;
        });
        return follower.peer(BEFORE).newLogAppender(division, state, newcomer);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static InstallSnapshotRequestProto.Builder snapshot(long term) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ReplicatedState().snapshot().writeTo(bytes::write);
        byte[] content = bytes.toByteArray();
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(LoneFollower.from(NOW))
                .setLeaderTerm(3)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId(UUID.randomUUID().toString())
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(term).setIndex(SNAPSHOT))
                        .setTotalSize(content.length)
                        .setDone(true)
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/snapshot." + term + "_" + SNAPSHOT)
                                .setTotalSize(content.length)
                                .setFileDigest(
                                        ByteString.copyFrom(MD5FileUtil.newMD5().digest(content)))
                                .setData(ByteString.copyFrom(content))
                                .setDone(true)));
    }

    private void install(InstallSnapshotRequestProto.Builder request) {
        assertThat(send(request).getServerReply().getSuccess()).isTrue();
    }

    /** As a leader does, which tries again after every failure. */
    private InstallSnapshotReplyProto send(InstallSnapshotRequestProto.Builder request) {
        return await().atMost(RealPeers.PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> leader.installSnapshot(request.build()), reply -> true);
    }

    /** The follower has to store the entry, and to apply everything up to it. */
    private void append(AppendEntriesRequestProto entry, long index) throws IOException {
        sendUntilCommitted(entry.toBuilder().setLeaderCommit(index).build(), index);
        RaftServer.Division division = follower.division();
        await().atMost(RealPeers.PATIENCE).until(() -> division.getInfo().getLastAppliedIndex() == index);
        assertThat(log.get(index)).isEqualTo(entry.getEntriesList().getLast());
        assertThat(log.getFlushIndex()).isEqualTo(index);
    }

    /** After a late reply, the follower refuses the repeated request, but still reports its commit index. */
    private AppendEntriesReplyProto sendUntilCommitted(AppendEntriesRequestProto request, long index)
            throws IOException {
        RaftServer.Division division = follower.division();
        return await().atMost(RealPeers.PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast("the peer has closed", () -> !division.getInfo().isAlive())
                .until(() -> leader.appendEntries(request), reply -> reply.getFollowerCommit() >= index);
    }
}
