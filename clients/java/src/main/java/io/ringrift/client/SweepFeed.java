package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Follows the items of a sweep as they end, from now on and through any outage. */
final class SweepFeed {
    /** While many items are open, a short pause between polls lets one request serve many of them. */
    private static final long PAUSE_NANOS_PER_OPEN_ITEM = 50_000;

    private static final long LONGEST_PAUSE_NANOS = 50_000_000;

    /**
     * @param more further items are ready
     * @param missed items may have ended unseen, or a backup was restored
     */
    record Page(List<WorkItem> items, boolean more, boolean missed) {}

    private final Api patient;
    private final SweepRequests requests;
    private String cursor;
    private long nextPoll = System.nanoTime();

    SweepFeed(Api api, SweepRequests requests) {
        this.patient = api.with(Patience.FOREVER);
        this.requests = requests;
        this.cursor = now(api);
    }

    /** @param open how many items are awaited */
    Page poll(Duration wait, int open) {
        if (!wait.isZero()) {
            LockSupport.parkNanos(nextPoll - System.nanoTime());
        }
        try {
            JsonNode page = requests.ended(patient, cursor, wait);
            cursor = page.path("cursor").asText();
            boolean more = page.path("more").asBoolean();
            nextPoll = System.nanoTime() + (more ? 0 : Math.min(LONGEST_PAUSE_NANOS, PAUSE_NANOS_PER_OPEN_ITEM * open));
            return new Page(WorkQueue.items(page), more, page.path("missed").asBoolean());
        } catch (ApiException refused) {
            if (!refused.is("CURSOR_EXPIRED")) {
                throw refused;
            }
            cursor = now(patient);
            return new Page(List.of(), false, true);
        }
    }

    private static String now(Api api) {
        return api.get("/work-ended?cursor=now").path("cursor").asText();
    }
}
