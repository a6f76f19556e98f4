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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormerVoterTest {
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
                none.reads());
    }
}
