package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostWatchTest {
    private static final Map<String, String> AT_FIRST = Map.of("n", "10.0.0.1:8770");
    private static final Map<String, String> MOVED = Map.of("n", "10.0.0.2:8770");

    private final HostWatch watch = new HostWatch();
    private long now = 5_000;

    /** Lets some seconds pass, in each of which the first address is probed once. */
    private void pass(int seconds, Map<String, String> failed, Map<String, String> living, boolean hostIsThere) {
        for (int i = 0; i < seconds; i++) {
            List<HostWatch.Probe> probes = watch.update(failed, living, now);
            assertThat(probes).containsExactly(new HostWatch.Probe("n", AT_FIRST.get("n")));
            watch.probed(probes.getFirst(), hostIsThere);
            assertThat(watch.update(failed, living, now + 500)).isEmpty();
            now += 1_000;
        }
    }

    @Test
    void aSilentHostIsGoneAfterTwoProbes() {
        pass(1, AT_FIRST, Map.of(), false);
        assertThat(watch.restarting()).containsExactly("n");
        pass(1, AT_FIRST, Map.of(), false);
        assertThat(watch.restarting()).isEmpty();
    }

    @Test
    void anAgentThatStartsSlowlyIsNotTakenForGone() {
        pass(100, AT_FIRST, Map.of(), true);
        pass(4, AT_FIRST, Map.of(), false);
        assertThat(watch.restarting()).containsExactly("n");

        assertThat(watch.update(Map.of(), AT_FIRST, now)).isEmpty();
        assertThat(watch.restarting()).isEmpty();
        assertThat(watch.replaced()).isEmpty();
    }

    @Test
    void aMemberAtAnotherAddressIsReplacedOnlyWhenItsFormerHostIsSilent() {
        pass(1, AT_FIRST, Map.of(), true);
        pass(10, Map.of(), MOVED, true);
        assertThat(watch.replaced()).isEmpty();
        pass(5, Map.of(), MOVED, false);
        assertThat(watch.replaced()).containsExactly(Map.entry("n", 5_000L));

        assertThat(watch.update(Map.of(), MOVED, now + 60_000)).isEmpty();
        assertThat(watch.replaced()).isEmpty();
    }
}
