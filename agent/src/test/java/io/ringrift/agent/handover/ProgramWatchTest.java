package io.ringrift.agent.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.handover.ProgramWatch.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramWatchTest {
    private final ProgramWatch watch = new ProgramWatch();
    private Duration now = Duration.ZERO;

    @Test
    void aProgramThatPollsEverySecondMayWorkBetweenTwoPolls() {
        poll(true, 1, 1, 1, 1, 1, 1);

        assertThat(after(3)).isEqualTo(State.ASKING);
        assertThat(after(30)).isEqualTo(State.UNCLEAR);
        assertThat(after(31)).isEqualTo(State.SILENT);
        assertThat(after(600)).isEqualTo(State.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 30, 60, 3_600})
    void aSlowProgramIsNeverSilentBetweenItsPolls(int gap) {
        poll(true, gap);
        assertThat(after(gap)).isEqualTo(State.UNCLEAR);
        for (int i = 0; i < 5; i++) {
            poll(true, gap);
            assertThat(after(gap + 1)).isEqualTo(gap <= 60 ? State.SLOW : State.UNCLEAR);
        }
    }

    @Test
    void burstsOfPollsAreNoPromiseToGoOn() {
        poll(true, 0, 0, 1, 0);
        assertThat(after(60)).isEqualTo(State.UNCLEAR);

        poll(true, 60, 0, 1, 0);
        assertThat(after(60)).isEqualTo(State.UNCLEAR);
    }

    @Test
    void thePaceOfAStandbyDoesNotBindTheLeader() {
        poll(false, 1, 1, 1, 1, 1, 1);
        assertThat(after(31)).isEqualTo(State.SILENT);

        poll(true, 1);
        assertThat(after(300)).isEqualTo(State.UNCLEAR);
    }

    @Test
    void theRestartsOfACrashLoopAreNoPace() {
        poll(true, 0, 10, 20, 40);
        assertThat(after(60)).isEqualTo(State.UNCLEAR);

        poll(true, 80, 160, 300, 300);
        assertThat(after(10)).isEqualTo(State.UNCLEAR);
    }

    private void poll(boolean leads, int... gaps) {
        for (int gap : gaps) {
            now = now.plusSeconds(gap);
            watch.polled(leads, now);
        }
    }

    private State after(int seconds) {
        return watch.state(now.plusSeconds(seconds));
    }
}
