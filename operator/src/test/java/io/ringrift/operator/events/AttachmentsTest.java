package io.ringrift.operator.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttachmentsTest {
    /** The times are in seconds since the first failure. */
    @ParameterizedTest
    @CsvSource({
        "FailedAttachVolume, 0,   -1,  119, false",
        "FailedAttachVolume, 0,   -1,  121, true",
        "FailedAttachVolume, 120, -1,  121, true",
        "FailedAttachVolume, 10,  30,  300, false",
        "FailedAttachVolume, 200, 30,  300, true",
        "FailedMount,        0,   1,   6,   true"
    })
    void aFailureToAttachCountsAfterTwoMinutesAndUntilADiskIsAttached(
            String reason, int repeated, int attached, int now, boolean counts) {
        Event failure = event(reason, 0, repeated);
        List<Event> events = List.of(failure, event("SuccessfulAttachVolume", attached, attached));

        assertThat(Attachments.withoutPassingFailures(events, Instant.ofEpochSecond(now))
                        .contains(failure))
                .isEqualTo(counts);
    }

    private static Event event(String reason, int first, int last) {
        return new EventBuilder()
                .withReason(reason)
                .withFirstTimestamp(Instant.ofEpochSecond(first).toString())
                .withLastTimestamp(Instant.ofEpochSecond(last).toString())
                .build();
    }
}
