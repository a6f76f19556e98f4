package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.StubAgent.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client works while the application blocks the common pool, as a parallel stream with slow steps does. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedCommonPoolTest {
    /** The spare tasks block any thread that the pool adds. */
    private static final int TASKS = ForkJoinPool.getCommonPoolParallelism() + 16;

    private final Semaphore gate = new Semaphore(0);

    @BeforeEach
    void blockThePool() {
        for (int task = 0; task < TASKS; task++) {
            ForkJoinPool.commonPool().execute(gate::acquireUninterruptibly);
        }
        await().until(() -> gate.getQueueLength() >= ForkJoinPool.getCommonPoolParallelism());
    }

    @AfterEach
    void releaseThePool() {
        gate.release(TASKS);
    }

    @Test
    void aRequestIsAnswered() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.ok("{\"key\": \"a\", \"version\": 3}"))) {
            RingRift client = new RingRift.Builder(Map.of()).url(agent.url()).build();

            assertThat(client.keys().put("a", 1)).isEqualTo(3);
        }
    }

    @Test
    void thePeersAreFollowed() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(PeersTest.listing(4, "a"), PeersTest.listing(4, "a", "b"));
                Stream<List<Peer>> lists =
                        new RingRift.Builder(Map.of()).url(agent.url()).build().peers()) {
            assertThat(lists.anyMatch(peers -> peers.size() == 2)).isTrue();
        }
    }

    @Test
    void theEndOfASubprocessIsNoticed() throws IOException {
        Subprocesses processes = new Subprocesses();
        Process process = processes.start(new ProcessBuilder("sleep", "60"));

        processes.terminate(Duration.ofMinutes(1));
        processes.terminateAndWait();

        assertThat(process.toHandle().isAlive()).isFalse();
    }
}
