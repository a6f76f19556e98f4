package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells the submitter of a sweep what is reused and why nothing arrives, each thing once. Safe for use by several threads. */
final class SweepLog {
    private final String name;
    private final SweepRequests requests;
    private final ProgressLine progress;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    private volatile long earlierFailures;

    SweepLog(String name, SweepRequests requests, ProgressLine progress) {
        this.name = name;
        this.requests = requests;
        this.progress = progress;
    }

    void startsAfresh(SweepStatus earlier) {
        if (earlier.forgotten() > 0) {
            warn(
                    "afresh",
                    "The sweep '%s' starts over, because its %,d earlier results are forgotten. All jobs run again.",
                    name,
                    earlier.forgotten());
        }
    }

    void reattaches(SweepStatus earlier, ReuseTally tally) {
        earlierFailures = earlier.failedAttempts();
        continues("Items", tally);
    }

    /** For items that no record has announced. */
    void foundOldResults(ReuseTally tally) {
        continues("Items so far", tally);
    }

    private void continues(String which, ReuseTally tally) {
        warn(
                "reuse",
                "The sweep '%s' exists, and is continued. %s: %s. To start over, use another name, or: %s",
                name,
                which,
                tally.text(),
                requests.command("delete"));
    }

    void hadOtherConfigs() {
        warn(
                "configs",
                "The sweep '%s' had other configs in an earlier run. Items that are no longer stored run again with the new configs.",
                name);
    }

    void runsAgain(String id) {
        warn(
                "forgotten",
                "Results of %s were forgotten before they were read. Their jobs run again, first %s.",
                name,
                id);
    }

    /** @param isIdle whether none of this run's items is in the queue, so that none of them will make room */
    void isFull(ApiException refused, boolean isIdle) {
        if (isIdle || !refused.details().path("sweep").asText().equals(name)) {
            warn("full", "The queue is full. The other items are added as work ends. %s", refused.getMessage());
        }
    }

    void explain(SweepStatus status) {
        if (status.failedAttempts() > earlierFailures) {
            String id = status.json().path("last_error").path("work_id").asText();
            status.lastError().ifPresent(error -> attemptFailed(id, error));
        }
    }

    /** @param oldest the first unfinished item, after nothing has ended for a while */
    void explain(WorkItem oldest) {
        oldest.history().stream()
                .filter(attempt -> attempt.outcome().equals("failed"))
                .flatMap(attempt -> attempt.error().stream())
                .reduce((earlier, later) -> later)
                .ifPresent(error -> attemptFailed(oldest.id(), error));
        String reason = oldest.pendingReason().orElse("");
        if (!reason.isEmpty()) {
            boolean mayWaitForItself = Set.of("busy", "no_worker", "limit").contains(reason) && isInsideJob();
            warn(
                    "waits " + reason,
                    "No result yet. %s: %s.%s",
                    oldest.id(),
                    oldest.pendingMessage().orElse(reason),
                    mayWaitForItself
                            ? " The job that started this sweep keeps its slot meanwhile, so give the inner type a worker of its own."
                            : "");
        } else {
            oldest.claimedBy()
                    .ifPresent(node ->
                            write(Level.INFO, "running", "Waiting for %s, which runs on %s.", oldest.id(), node));
        }
    }

    /** @param isRunning whether some of its items have not ended */
    void leaves(boolean isRunning) {
        warn(
                "leaves",
                "The %s results of %s are held. Use this name again to continue, or release them, after which they may be forgotten: %s%s",
                isRunning ? "submitted items keep running, and the" : "unread",
                name,
                requests.command("release"),
                isRunning ? ". To cancel the rest: " + requests.command("cancel") : "");
    }

    private void attemptFailed(String id, String error) {
        String cause = error.strip().lines().findFirst().orElse("").replaceAll("\\p{Cc}", "?");
        warn(
                "failure",
                "An attempt of %s has failed: %s. For the full error: ringrift work get %s",
                id,
                cause.replaceFirst("\\.$", ""),
                SweepRequests.quoted(id));
    }

    private static boolean isInsideJob() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(Attempt.class.getName())));
    }

    private void warn(String topic, String format, Object... values) {
        write(Level.WARNING, topic, format, values);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency of the client.
    private void write(Level level, String topic, String format, Object... values) {
        if (topics.add(topic)) {
            progress.clear();
            Log.write(level, String.format(Locale.ROOT, format, values));
        }
    }
}
