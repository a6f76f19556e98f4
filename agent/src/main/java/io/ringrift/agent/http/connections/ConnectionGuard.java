package io.ringrift.agent.http.connections;

import io.ringrift.agent.http.connections.ConnectionTable.Phase;
import io.vertx.core.http.HttpConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Closes what {@link ConnectionTable} says is to be closed. On the server's event loop only. */
public final class ConnectionGuard {
    private final ConnectionTable<HttpConnection> table = new ConnectionTable<>();
    private final UnreadAnswers<HttpConnection> answers = new UnreadAnswers<>();
    private final Supplier<Duration> clock;
    private final IntSupplier limit;
    private volatile Duration lastOpened = Duration.ZERO;
    private volatile int open;
    private volatile long cut;

    public ConnectionGuard(Supplier<Duration> clock, IntSupplier limit) {
        this.clock = clock;
        this.limit = limit;
    }

    public void opened(HttpConnection connection) {
        lastOpened = clock.get();
        connection.closeHandler(closed -> {
            table.closed(connection);
            answers.closed(connection);
            open = table.size();
        });
        // What a stranger sends may be broken in any way; the connection ends, and that is all there is to say about
        // it.
        connection.exceptionHandler(broken -> {
            if (broken instanceof IOException) {
                answers.reset(connection, clock.get());
            }
            connection.close();
        });
        table.opened(connection, limit.getAsInt(), clock.get()).ifPresent(this::cut);
        open = table.size();
    }

    public void phase(HttpConnection connection, Phase phase) {
        table.phase(connection, phase, clock.get());
    }

    public Optional<Phase> phase(HttpConnection connection) {
        return table.phase(connection);
    }

    /** A request came. */
    public void asked(HttpConnection connection) {
        answers.asked(connection);
        phase(connection, Phase.ANSWERING);
    }

    /** An answer was sent. @param unread is called some seconds later where it turns out that nobody read it */
    public void answered(HttpConnection connection, Runnable unread) {
        answers.sent(connection, unread, clock.get());
    }

    /** To be called about once a second. */
    public void look() {
        answers.look(clock.get());
        table.expired(clock.get()).forEach(this::cut);
        open = table.size();
    }

    /** Ends the connection that has been taking its answer for the longest time. */
    public void cutSlowestReader() {
        table.longestSending().ifPresent(connection -> {
            table.closed(connection);
            cut(connection);
        });
    }

    /** Ends a connection from this side. */
    public void cut(HttpConnection connection) {
        cut++;
        connection.close();
    }

    /** When the newest connection came, by this guard's clock. */
    public Duration lastOpened() {
        return lastOpened;
    }

    public int open() {
        return open;
    }

    /** How many this side ended because they took too long, were too many or did not read. */
    public long cut() {
        return cut;
    }
}
