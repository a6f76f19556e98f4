package io.ringrift.agent.http.connections;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Finds out which answers were sent and not read. Most connections that close say nothing of that; but the system of a process that ends with an answer unread resets its
 * connection. So do a few proxies that are done with theirs, which is why the answer counts as unread some seconds later only: whoever read it has acted on it by then.
 *
 * @param <C> a connection
 */
final class UnreadAnswers<C> {
    private static final Duration AFTER_ANSWER = Duration.ofSeconds(1);
    private static final Duration TO_ACT = Duration.ofSeconds(3);

    private final Map<C, Sent> last = new HashMap<>();
    private final Queue<Sent> reset = new ArrayDeque<>();

    private record Sent(Runnable unread, Duration at) {}

    /** @param unread what to do where nobody read it */
    void sent(C connection, Runnable unread, Duration now) {
        last.put(connection, new Sent(unread, now));
    }

    /** Another request came: the answers before it were read. */
    void asked(C connection) {
        last.remove(connection);
    }

    void closed(C connection) {
        last.remove(connection);
    }

    /** The other side's system has ended the connection. */
    void reset(C connection, Duration now) {
        Sent answer = last.remove(connection);
        if (answer != null && now.minus(answer.at).compareTo(AFTER_ANSWER) <= 0) {
            reset.add(new Sent(answer.unread, now));
        }
    }

    /** To be called about once a second. */
    void look(Duration now) {
        while (!reset.isEmpty() && now.minus(reset.peek().at).compareTo(TO_ACT) >= 0) {
            reset.remove().unread.run();
        }
    }
}
