package io.ringrift.agent.history.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringrift.agent.history.programs.WitnessEntry.Guard;
import io.ringrift.agent.history.programs.WitnessEntry.Tick;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WitnessCheckTest {
    private static final String OLD = "write PYTHON_LOOP n-0 a 1";
    private static final String RESTARTED = "write PYTHON_LOOP n-0 b 1";
    private static final String NEW = "write JAVA_LOOP n-1 c 2";
    private static final String FENCED = "write JAVA_FENCED n-1 d 2";
    private static final String TWO_MAY_LEAD = "tick 0 exclusive=LOCK available= partition";

    @Test
    void runsThatTakeTurnsPass() {
        assertThat(kinds(OLD, "write COMMAND_LOCK n-2 x 9", OLD, RESTARTED, NEW, NEW))
                .isEmpty();
    }

    @Test
    void aWriteAfterTheSuccessorsFirstIsAnOverlap() {
        assertThat(kinds(OLD, NEW, OLD, OLD)).containsExactly("overlap");
    }

    @Test
    void twoProcessesOfOneNodeOverlapAndPassTheFence() {
        assertThat(kinds(OLD, RESTARTED, OLD)).containsExactly("overlap", "fence passed");
    }

    @Test
    void aFencedRunMayOverlapButNotWithItsSuccessorsEpoch() {
        assertThat(kinds(OLD, FENCED, OLD, FENCED)).isEmpty();
        assertThat(kinds(OLD, FENCED, "write PYTHON_LOOP n-0 a 2")).containsExactly("fence passed");
    }

    @Test
    void anEpochMayRiseButNotPastAnotherLeader() {
        String risen = "write PYTHON_LOOP n-0 a 4";
        assertThat(kinds(OLD, risen, risen)).isEmpty();
        assertThat(kinds(OLD, FENCED, risen)).containsExactly("fence passed");
        assertThat(kinds(OLD, risen, FENCED)).containsExactly("fence passed");
        assertThat(kinds(risen, OLD)).containsExactly("fence passed");
        assertThat(kinds("write COMMAND_LOCK n-0 a 7", "write COMMAND_LOCK n-0 a 8"))
                .containsExactly("fence passed");
    }

    @Test
    void twoLeadersAreExcusedOnlyForTheMarkedTimeAndUnderTwoEpochs() {
        assertThat(kinds(OLD, TWO_MAY_LEAD, NEW, OLD, NEW, calm(1), NEW)).isEmpty();
        assertThat(kinds(OLD, TWO_MAY_LEAD, NEW, calm(1), OLD)).containsExactly("overlap");
        assertThat(kinds(OLD, TWO_MAY_LEAD, "write JAVA_LOOP n-1 c 1")).containsExactly("fence passed");
    }

    @Test
    void aRunMayNotBeginWithALowerToken() {
        assertThat(kinds(NEW, OLD)).containsExactly("falling token");
    }

    @Test
    void eachHoldOfALockNeedsItsOwnToken() {
        assertThat(kinds("write COMMAND_LOCK n-0 a 7", "write COMMAND_LOCK n-0 b 7"))
                .containsExactly("fence passed");
    }

    @Test
    void aLongTimeWithoutWorkCountsFromTheLastWriteOrFault() {
        assertThat(kinds(calm(0), calm(46), calm(47))).containsExactly("idle");
        assertThat(kinds(calm(0), calm(30), OLD, calm(70))).isEmpty();
        assertThat(kinds(OLD, TWO_MAY_LEAD, calm(100), calm(140))).isEmpty();
    }

    @Test
    void rejectedWritesAreNoWork() {
        assertThat(kinds(OLD, FENCED, calm(0), calm(30), OLD, calm(50))).containsExactly("idle");
    }

    @Test
    void aWriteWithoutATokenIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> kinds("write COMMAND_LEAD n-0 a"));
    }

    private static String calm(int seconds) {
        return new Tick(Duration.ofSeconds(seconds), Set.of(Guard.values()), Set.of(Guard.LEAD), "no fault").line();
    }

    private static List<String> kinds(String... lines) {
        List<String> kinds = new ArrayList<>();
        for (Guard guard : Guard.values()) {
            WitnessCheck check = new WitnessCheck(guard);
            List.of(lines).forEach(line -> check.add(WitnessEntry.parse(line)));
            check.result().violations().forEach(text -> kinds.add(text.substring(0, text.indexOf(" at "))));
        }
        return kinds;
    }
}
