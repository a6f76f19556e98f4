package io.ringrift.client;

import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps apart the retries of items whose worker has died, so that the one at fault does not fail the others. Thread-safe.
 *
 * <p>Nobody can tell which item has killed a worker. An item is a suspect once that has happened to it twice, or once
 * before its last attempt. A suspect never runs beside another item that has lost a worker. Other work goes on beside it.
 */
final class Suspects {
    private static final Set<String> WITHOUT_REPORT = Set.of("no_heartbeat", "node_lost", "evicted");

    /** The items that the worker holds, and that have lost a worker before. */
    private final Set<WorkItem> retries = Collections.newSetFromMap(new IdentityHashMap<>());

    private Optional<WorkItem> suspect = Optional.empty();
    private boolean pending;

    static boolean isSuspect(WorkItem item) {
        return deaths(item) >= (item.isLastAttempt() ? 1 : 2);
    }

    private static long deaths(WorkItem item) {
        return item.history().stream()
                .filter(past -> WITHOUT_REPORT.contains(past.outcome())
                        || past.error().equals(Optional.of(Journal.WORKER_DIED)))
                .count();
    }

    /** Whether the last claim has shown that more suspects may come, so that the next asks for one item only. */
    synchronized boolean arePending() {
        return pending;
    }

    /** A last attempt that is claimed only to be released would be lost if the worker died in between. */
    synchronized boolean skipsLastAttempts() {
        return suspect.isPresent() || (pending && !retries.isEmpty());
    }

    /** Waits while last attempts are skipped, but no longer than this. */
    synchronized void awaitEndOfSkipping(Duration longest) throws InterruptedException {
        long end = System.nanoTime() + longest.toNanos();
        while (skipsLastAttempts() && end - System.nanoTime() > 0) {
            wait(Duration.ofNanos(end - System.nanoTime()).toMillis() + 1);
        }
    }

    /** Returns the items that may run now. The others have to be released before any of these starts. */
    synchronized List<WorkItem> admitClaimed(List<WorkItem> items, boolean skippedLastAttempts) {
        List<WorkItem> admitted = items.stream().filter(this::admit).toList();
        boolean hasMetAny = admitted.size() < items.size() || items.stream().anyMatch(Suspects::isSuspect);
        pending = hasMetAny || (pending && skippedLastAttempts);
        return admitted;
    }

    /** The same for an item that came with a result. An open claim could bring a second suspect meanwhile. */
    synchronized boolean admitNext(WorkItem item) {
        return !isSuspect(item) && admit(item);
    }

    synchronized void ended(WorkItem item) {
        if (retries.remove(item)) {
            suspect = Optional.empty();
            notifyAll();
        }
    }

    private boolean admit(WorkItem item) {
        if (deaths(item) == 0) {
            return true;
        }
        if (suspect.isPresent() || (!retries.isEmpty() && isSuspect(item))) {
            return false;
        }
        retries.add(item);
        suspect = Optional.of(item).filter(Suspects::isSuspect);
        return true;
    }
}
