package io.ringrift.agent.succession;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadStatisticsTest {
    private final LeadStatistics statistics = new LeadStatistics();

    @Test
    void addsUpElectionsAndLapsedLeasesButNotTheStart() {
        statistics.observe(Optional.empty(), "a", false, ofSeconds(1));
        statistics.observe(Optional.of("b"), "a", false, ofSeconds(10));
        statistics.observe(Optional.empty(), "a", false, ofSeconds(20));
        statistics.observe(Optional.of("a"), "a", true, ofSeconds(22));
        statistics.observe(Optional.of("a"), "a", false, ofSeconds(30));
        statistics.observe(Optional.of("a"), "a", true, ofSeconds(31));

        assertThat(statistics.report(ofSeconds(40)).leaderless()).hasSeconds(3);
    }

    @Test
    void knowsOfUnfencedClientsWhileTheyAsk() {
        statistics.heard(Optional.of("fenced-1"), ofSeconds(1));
        assertThat(statistics.report(ofSeconds(1)).unfenced()).isFalse();

        statistics.heard(Optional.of("2"), ofSeconds(2));
        assertThat(statistics.report(ofSeconds(11)).unfenced()).isTrue();
        assertThat(statistics.report(ofSeconds(12)).unfenced()).isFalse();
    }
}
