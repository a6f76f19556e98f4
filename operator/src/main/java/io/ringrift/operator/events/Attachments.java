package io.ringrift.operator.events;

import io.fabric8.kubernetes.api.model.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A pod that moves usually fails to attach its disk until the former node has released it. Pure. */
final class Attachments {
    static final String FAILED = "FailedAttachVolume";

    private static final String SUCCEEDED = "SuccessfulAttachVolume";

    /** A cloud has moved a disk by then. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private Attachments() {}

    /** Leaves out the failures to attach that are still recent, or that a success has followed. */
    static List<Event> withoutPassingFailures(List<Event> events, Instant now) {
        return events.stream()
                .filter(event -> !FAILED.equals(event.getReason()) || lasts(event, events, now))
                .toList();
    }

    private static boolean lasts(Event failure, List<Event> events, Instant now) {
        Instant last = PodFailures.when(failure);
        Instant first = failure.getFirstTimestamp() == null ? last : Instant.parse(failure.getFirstTimestamp());
        return first.plus(PATIENCE).isBefore(now)
                && events.stream()
                        .noneMatch(event -> SUCCEEDED.equals(event.getReason())
                                && !PodFailures.when(event).isBefore(last));
    }
}
