package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.http.connections.RateLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutsideLimitsTest {
    private static final Map<String, Function<OutsideLimits, RateLimit>> ROWS = Map.of(
            "TLS handshakes", limits -> limits.handshakes,
            "health checks", limits -> limits.healthChecks,
            "other requests without", limits -> limits.failedLogins,
            "requests", limits -> limits.requests);

    @Test
    void floodsGetTheDocumentedRates() throws IOException {
        String page = Files.readString(Path.of("../docs/use/rented-machine.md"));

        ROWS.forEach((row, limit) -> assertThat(page)
                .containsPattern("\\| %s[^|]*\\| %d a second for [^|]*\\| %d a second \\|"
                        .formatted(
                                row,
                                perSecond(limit.apply(new OutsideLimits()), 1),
                                perSecond(limit.apply(new OutsideLimits()), 100))));
    }

    /** The first 40 s use up the bursts. */
    private static long perSecond(RateLimit limit, int senders) {
        long admitted = IntStream.range(0, 50_000)
                .filter(millis ->
                        limit.admits("sender-" + millis % senders, Duration.ofMillis(millis)) && millis >= 40_000)
                .count();
        return Math.round(admitted / 10.0);
    }
}
