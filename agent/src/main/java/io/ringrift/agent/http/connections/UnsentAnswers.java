package io.ringrift.agent.http.connections;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the answers that wait in memory for their readers. A connection has one at a time.
 *
 * @param <C> a connection
 */
final class UnsentAnswers<C> {
    private final long limitBytes;
    private final LinkedHashMap<C, Integer> oldestFirst = new LinkedHashMap<>();
    private long bytes;

    UnsentAnswers(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns the connections to close, so that this answer fits. */
    List<C> add(C connection, int answerBytes) {
        remove(connection);
        List<C> slowest = new ArrayList<>();
        while (!oldestFirst.isEmpty() && bytes + answerBytes > limitBytes) {
            Map.Entry<C, Integer> oldest = oldestFirst.pollFirstEntry();
            bytes -= oldest.getValue();
            slowest.add(oldest.getKey());
        }
        oldestFirst.put(connection, answerBytes);
        bytes += answerBytes;
        return slowest;
    }

    void remove(C connection) {
        Integer answerBytes = oldestFirst.remove(connection);
        bytes -= answerBytes == null ? 0 : answerBytes;
    }
}
