package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.LoneFollower.NOW;
import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.corrections.CorrectedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that cannot apply anything is sent entries of 1 MiB. */
@Tag("slow")
class ApplyBacklogTest {
    @TempDir
    private Path root;

    private LoneFollower follower;
    private CorrectedServer server;

    @BeforeEach
    void start() throws IOException {
        follower = new LoneFollower(root);
        follower.applying = new CompletableFuture<>();
        server = new CorrectedServer(follower.server);
    }

    @AfterEach
    void stop() throws IOException {
        follower.close();
    }

    @Test
    void itAsksForNoMoreUntilItHasAppliedThemButAnswersHeartbeats() throws IOException {
        for (int index = 0; index < 3; index++) {
            assertTaken(server.append(entry(index, index).build()));
        }

        CompletableFuture<AppendEntriesReplyProto> held =
                server.append(entry(3, 3).build());

        RaftLog log = follower.division().getRaftLog();
        await().atMost(PATIENCE).until(() -> log.getFlushIndex() == 3);
        assertTaken(server.append(entry(4, 3).clearEntries().build()));
        await().during(Duration.ofMillis(300)).until(() -> !held.isDone());
        follower.applying.complete(null);
        assertTaken(held);
    }

    @Test
    void itConfirmsEntriesThatCannotCommitWithoutIt() throws IOException {
        for (int index = 0; index < 6; index++) {
            assertTaken(server.append(entry(index, RaftLog.INVALID_LOG_INDEX).build()));
        }
    }

    private static void assertTaken(CompletableFuture<AppendEntriesReplyProto> reply) {
        assertThat(reply)
                .succeedsWithin(PATIENCE)
                .matches(answer -> answer.getServerReply().getSuccess());
    }

    private static AppendEntriesRequestProto.Builder entry(long index, long committed) {
        AppendEntriesRequestProto.Builder request =
                LoneFollower.append(NOW, 1, index, 1).toBuilder().setLeaderCommit(committed);
        request.getEntriesBuilder(0)
                .getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(new byte[1 << 20]));
        return request;
    }
}
