package io.ringrift.agent.ratis;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.ClosedConnection;
import io.ringrift.agent.raft.failover.LeaderPortWatch;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps one idle connection to the leader's Raft port: when its process dies, the kernel that ran it says so at once, long before its
 * silence tells. A connection that merely breaks is made again; {@link LeaderPortWatch} decides when nobody is there.
 */
final class LeaderWatch implements AutoCloseable {
    private static final int CONNECT_MILLIS = 200;

    private final Address leader;
    private final Runnable dead;
    private final Thread thread;
    private final LeaderPortWatch port = new LeaderPortWatch();
    private volatile Socket socket;
    private volatile boolean closed;

    /** @param dead called once, from a thread of this watch, when the port refuses connections */
    LeaderWatch(Address leader, Runnable dead) {
        this.leader = leader;
        this.dead = dead;
        this.thread = Thread.ofPlatform().daemon().name("ringrift-raft-watch").unstarted(this::watch);
    }

    LeaderWatch start() {
        thread.start();
        return this;
    }

    private void watch() {
        while (!closed) {
            Optional<Duration> pause = connect();
            if (pause.isPresent()) {
                pause(pause.get());
            } else if (!closed) {
                dead.run();
                return;
            }
        }
    }

    /** Holds one connection until it ends. Returns the pause before the next, or empty if the leader is dead. */
    private Optional<Duration> connect() {
        try (Socket made = new Socket()) {
            socket = made;
            if (closed) {
                return Optional.empty();
            }
            made.connect(new InetSocketAddress(leader.host(), leader.port()), CONNECT_MILLIS);
            long since = System.nanoTime();
            drain(made);
            return port.ended(Duration.ofNanos(System.nanoTime() - since));
        } catch (ConnectException refused) {
            return port.refused();
        } catch (IOException failed) {
            // A connection that is reset at once may fail before connect returns.
            return ClosedConnection.isCauseOf(failed) ? port.ended(Duration.ZERO) : Optional.of(port.unreachable());
        }
    }

    /** Returns when the other side closes. */
    private static void drain(Socket open) {
        try {
            // What a server says to somebody who says nothing is of no interest.
            open.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException reset) {
            return;
        }
    }

    private void pause(Duration length) {
        try {
            Thread.sleep(length);
        } catch (InterruptedException ended) {
            closed = true;
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        Socket open = socket;
        if (open != null) {
            try {
                open.close();
            } catch (IOException alreadyClosed) {
                return;
            }
        }
    }
}
