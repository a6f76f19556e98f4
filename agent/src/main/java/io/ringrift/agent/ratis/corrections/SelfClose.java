package io.ringrift.agent.ratis.corrections;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/** Closes a peer that may be closing itself. Ratis then returns at once, although the directory is still locked. */
public final class SelfClose {
    /** A disk that hangs must not keep the agent from going on. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(10);

    private SelfClose() {}

    public static void closeAndWait(RaftServer.Division peer) throws IOException {
        peer.getRaftServer().close();
        long began = System.nanoTime();
        while (peer.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING
                && System.nanoTime() - began < LONGEST_WAIT.toNanos()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
