package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Sends the items of a sweep, in the largest requests that the agent and its free space allow. */
final class Submitter {
    static final int MAX_ITEMS = 1_000;
    private static final int MAX_BYTES = 1_000_000;

    private record Unsent(JsonNode item, int bytes) {}

    private final Deque<Unsent> queue = new ArrayDeque<>();
    private Api api;
    private long bytes;
    private int most = MAX_ITEMS;
    private boolean hasWarned;

    Submitter(Api api) {
        this.api = api;
    }

    void add(JsonNode item) {
        Unsent unsent = new Unsent(item, Json.write(item).length + 1);
        queue.add(unsent);
        bytes += unsent.bytes();
    }

    void clear() {
        queue.clear();
        bytes = 0;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean fitsOneRequest() {
        return queue.size() <= MAX_ITEMS && bytes <= MAX_BYTES;
    }

    /** Sends the first items, as many as fit, and returns the agent's brief answers. It returns none if there is no room. */
    List<WorkItem> sendSome() {
        while (true) {
            List<JsonNode> batch = batch();
            try {
                JsonNode answer = api.repeat("/work?if_exists=skip_kept", batch, Duration.ZERO);
                batch.forEach(sent -> bytes -= queue.remove().bytes());
                most = Math.min(MAX_ITEMS, 4 * most);
                // The agents know sweeps, so from now on an outage is waited out.
                api = api.with(Patience.FOREVER);
                return Json.elements(answer.path("items")).map(WorkItem::new).toList();
            } catch (ApiException refused) {
                boolean neverFits = refused.details().path("retry").asText().equals("never");
                if (!refused.is("LIMIT_EXCEEDED") || (batch.size() == 1 && neverFits)) {
                    throw refused;
                }
                if (batch.size() == 1) {
                    warnOnce();
                    return List.of();
                }
                most = Math.max(1, batch.size() / 4);
            }
        }
    }

    private List<JsonNode> batch() {
        List<JsonNode> batch = new ArrayList<>();
        long used = 0;
        for (Unsent unsent : queue) {
            used += unsent.bytes();
            if (batch.size() == most || (!batch.isEmpty() && used > MAX_BYTES)) {
                break;
            }
            batch.add(unsent.item());
        }
        return batch;
    }

    private void warnOnce() {
        if (!hasWarned) {
            Log.write(Level.WARNING, "The queue is full. The other items are added as work ends.");
        }
        hasWarned = true;
    }
}
