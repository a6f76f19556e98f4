package io.ringrift.client;

import io.ringrift.client.SweepSource.Item;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends the items of a sweep, in the largest requests that the agent and its free space allow. */
final class Submitter {
    static final int MAX_ITEMS = 1_000;
    private static final int MAX_BYTES = 1_000_000;

    private record Unsent(Item item, int bytes) {}

    private final Deque<Unsent> queue = new ArrayDeque<>();
    private final Consumer<ApiException> whenFull;
    private long bytes;
    private int most = MAX_ITEMS;

    /** @param whenFull gets the refusal if not even one item has room */
    Submitter(Consumer<ApiException> whenFull) {
        this.whenFull = whenFull;
    }

    void add(Item item) {
        Unsent unsent = new Unsent(item, Json.write(item.json()).length + 1);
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

    /**
     * Sends the first items, as many as fit, and returns their receipts. It returns none if there is no room.
     *
     * @param request returns a receipt for each item that it has sent, from the first on
     */
    List<WorkItem> sendSome(Function<List<Item>, List<WorkItem>> request) {
        while (true) {
            List<Item> batch = batch();
            try {
                List<WorkItem> receipts = request.apply(batch);
                receipts.forEach(sent -> bytes -= queue.remove().bytes());
                most = Math.min(MAX_ITEMS, 4 * most);
                return receipts;
            } catch (ApiException refused) {
                boolean neverFits = refused.details().path("retry").asText().equals("never");
                if (!refused.is("LIMIT_EXCEEDED") || (batch.size() == 1 && neverFits)) {
                    throw refused;
                }
                if (batch.size() == 1) {
                    whenFull.accept(refused);
                    return List.of();
                }
                most = Math.max(1, batch.size() / 4);
            }
        }
    }

    private List<Item> batch() {
        List<Item> batch = new ArrayList<>();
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
}
