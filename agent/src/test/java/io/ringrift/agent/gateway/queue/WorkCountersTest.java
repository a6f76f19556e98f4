package io.ringrift.agent.gateway.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.Attempt;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkCountersTest {
    private Duration now = Duration.ofSeconds(1);
    private final WorkCounters counters = new WorkCounters(() -> now);

    private static WorkItem item(String type) {
        return WorkItem.blank()
                .id("a")
                .type(type)
                .maxAttempts(1)
                .status(WorkItem.Status.FAILED)
                .attempts(1)
                .build();
    }

    private List<String> scrape(String... present) {
        return PrometheusTextFormatWriter.create()
                .toDebugString(counters.collect(List.of(present)))
                .lines()
                .toList();
    }

    @Test
    void aTypeIsShownAtZeroBeforeItsFirstFailure() {
        assertThat(scrape()).isEmpty();
        assertThat(scrape("train")).contains("ringrift_work_attempts_total{outcome=\"lost\",type=\"train\"} 0.0");

        counters.claimed(item("train"), 500);
        counters.attemptEnded(item("train"), Attempt.Outcome.NODE_LOST, 90_000);
        counters.finished(item("train"));

        assertThat(scrape())
                .contains(
                        "ringrift_work_attempts_total{outcome=\"lost\",type=\"train\"} 1.0",
                        "ringrift_work_finished_total{status=\"failed\",type=\"train\"} 1.0",
                        "ringrift_work_wait_seconds_bucket{type=\"train\",le=\"0.1\"} 0",
                        "ringrift_work_wait_seconds_bucket{type=\"train\",le=\"0.5\"} 1",
                        "ringrift_work_run_seconds_sum{type=\"train\"} 90.0");
    }

    @Test
    void typesBeyondAHundredShareOneLabelUntilOthersHaveLongBeenUnused() {
        IntStream.range(0, 500).forEach(i -> counters.finished(item("t" + i)));
        assertThat(scrape()).contains("ringrift_work_finished_total{status=\"failed\",type=\"(other)\"} 400.0");

        now = Duration.ofHours(2);
        assertThat(scrape("t0")).anyMatch(line -> line.contains("\"t0\"")).noneMatch(line -> line.contains("\"t1\""));
        counters.finished(item("new"));

        assertThat(scrape()).contains("ringrift_work_finished_total{status=\"failed\",type=\"new\"} 1.0");
    }
}
