package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.VoterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormerVoterTest {
    private static final PeerId SELF = new PeerId("n-0", "0000beef");
    private static final PeerId STAYING = new PeerId("n-2", "0000beef");
    private static final RaftReport JOINT =
            RaftReport.off().withVoters(List.of(STAYING)).withPreviousVoters(List.of(SELF, STAYING));

    private final FormerVoter removed = new FormerVoter("n-0");

    /** With SWIM nobody polls, so two former voters may not have spoken since Raft last ran. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAWantedVoterShowsThatThereIsALeader(boolean led) {
        var former = new FormerVoter("n-0");
        var disk = new PeerDisk(new PeerId("n-0", "0000beef"), 1, List.of());
        Map<String, VoterStatus> heard = Map.of("n-1", running("n-1", true), "n-2", running("n-2", led));

        assertThat(former.isNeeded(disk, 1, List.of("n-2"), RaftReport.off(), heard, Duration.ZERO))
                .isFalse();
        assertThat(former.isNeeded(disk, 1, List.of("n-2"), RaftReport.off(), heard, FormerVoter.PATIENCE))
                .isEqualTo(!led);
    }

    @Test
    void itRunsForAsLongAsTheLeaderSendsItsRemoval() {
        assertThat(isNeeded(JOINT.withLeader(Optional.of("n-2")), true, 0)).isTrue();
        assertThat(isNeeded(JOINT, true, 1)).isFalse();
        assertThat(isNeeded(RaftReport.off(), true, 10)).isFalse();
        assertThat(removed.asks()).isFalse();
    }

    @Test
    void itReturnsAtOnceIfTheLeaderWasLostDuringItsRemoval() {
        assertThat(isNeeded(JOINT, true, 0)).isFalse();
        assertThat(removed.asks()).isTrue();

        assertThat(isNeeded(RaftReport.off(), false, 1)).isTrue();
        assertThat(isNeeded(JOINT, false, 60)).isTrue();
    }

    @Test
    void itAlsoReturnsIfItHearsOfThatLater() {
        assertThat(isNeeded(JOINT, true, 0)).isFalse();
        assertThat(isNeeded(RaftReport.off(), true, 10)).isFalse();

        assertThat(isNeeded(RaftReport.off(), false, 20)).isFalse();
        assertThat(isNeeded(RaftReport.off(), false, 25)).isTrue();
    }

    @Test
    void theLastWordOfADeadLeaderDoesNotOutweighTheOtherVoters() {
        var disk = new PeerDisk(SELF, 1, List.of());
        var voters = List.of("n-1", "n-2", "n-3");
        var heard = Map.of("n-1", running("n-1", true), "n-2", running("n-2", false), "n-3", running("n-3", false));

        removed.isNeeded(disk, 1, voters, RaftReport.off(), heard, Duration.ZERO);
        assertThat(removed.isNeeded(disk, 1, voters, RaftReport.off(), heard, FormerVoter.PATIENCE))
                .isTrue();
    }

    private boolean isNeeded(RaftReport report, boolean led, int second) {
        var disk = new PeerDisk(SELF, 1, List.of());
        var heard = Map.of("n-2", running("n-2", led));
        return removed.isNeeded(disk, 1, List.of("n-2"), report, heard, Duration.ofSeconds(second));
    }

    static VoterStatus running(String node, boolean led) {
        VoterStatus none = VoterStatus.NONE;
        return new VoterStatus(
                Optional.of(new PeerId(node, "0000beef")),
                1,
                List.of(),
                true,
                false,
                none.disk(),
                none.own(),
                none.room(),
                true,
                led,
                none.tooOld());
    }
}
