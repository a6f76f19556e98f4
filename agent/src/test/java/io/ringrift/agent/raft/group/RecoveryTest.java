package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.LogEnd;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.raft.VoterStatus;
import io.ringrift.agent.raft.VoterStatus.Disk;
import io.ringrift.agent.raft.group.VoterPlan.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who founds the group after the recovery generation was raised to 1, and from what. */
class RecoveryTest {
    private static final PeerId A = new PeerId("a", "0000000a");
    private static final PeerId B = new PeerId("b", "0000000b");
    private static final PeerId C = new PeerId("c", "0000000c");
    private static final List<String> VOTERS = List.of("a", "b", "c");
    private static final LogEnd OLD = new LogEnd(1, 3, 900, 0);
    private static final LogEnd NEW = new LogEnd(1, 4, 100, 0);

    private final Map<String, VoterStatus> heard = new HashMap<>();

    @Test
    void everyVoterSaysWhereItsLogEndsBeforeAnybodyFounds() {
        assertThat(next(new PeerDisk(A, 1, List.of(A, B, C)))).isInstanceOf(Step.ReadLog.class);
        stopped(B, OLD);
        assertThat(why(next(disk(A, NEW)))).contains("missing: c");
        heard.put("c", status(new PeerDisk(C, 1, List.of(A, B, C)), true));
        assertThat(why(next(disk(A, NEW))))
                .as("c has not heard of the recovery yet")
                .contains("missing: c");
    }

    @Test
    void aDiskOfAHigherRecoveryGenerationNamesTheValueToSet() {
        assertThat(why(next(new PeerDisk(A, 4, List.of(A, B, C)))))
                .contains("spec.consensus.recoveryGeneration", "RINGRIFT_RAFT_RECOVERY_GENERATION, to 3.");
    }

    @Test
    void theNewestLogIsThatOfTheHighestTerm() {
        stopped(B, OLD);
        stopped(C, LogEnd.NONE);
        assertThat(plan(next(disk(A, NEW))))
                .isEqualTo(new PeerPlan(A, 2, List.of(A), PeerPlan.Way.RECOVER, RaftProfile.DEFAULT, Optional.of(NEW)));
        stopped(A, NEW);
        heard.remove("b");
        assertThat(why(next(disk(B, OLD)))).contains("the log of a, the newest, which ends with entry 100 of term 4");
        assertThat(why(next(new PeerDisk(C, 0, List.of())))).contains("missing: b");
    }

    @Test
    void theOthersKeepTheirsUntilTheGroupIsThere() {
        stopped(C, LogEnd.NONE);
        PeerDisk founded = new PeerDisk(A, 2, List.of(A), Optional.empty(), Optional.of(NEW));
        heard.put("a", status(founded, false));
        assertThat(why(next(disk(B, OLD)))).contains("a has already joined the recovered group");
        heard.put("a", status(founded, true));
        assertThat(plan(next(disk(B, OLD))))
                .isEqualTo(new PeerPlan(B, 2, List.of(A), PeerPlan.Way.JOIN, RaftProfile.DEFAULT, Optional.of(NEW)));
    }

    @Test
    void whereNobodyHoldsAnythingAllFoundTheGroup() {
        stopped(B, LogEnd.NONE);
        stopped(C, new LogEnd(1, 0, -1, 0));
        assertThat(plan(next(new PeerDisk(A, 0, List.of()))))
                .isEqualTo(new PeerPlan(A, 2, List.of(A, B, C), PeerPlan.Way.FOUND, RaftProfile.DEFAULT));
    }

    @Test
    void aHigherGenerationIsWaitedFor() {
        heard.put("b", status(new PeerDisk(B, 3, List.of(B)), true));
        assertThat(why(next(disk(A, NEW)))).contains("recovery generation 2 exists");
    }

    private Step next(PeerDisk disk) {
        return VoterPlan.next(disk, 2, VOTERS, RaftProfile.DEFAULT, heard);
    }

    private static PeerDisk disk(PeerId peer, LogEnd end) {
        return new PeerDisk(peer, 1, List.of(A, B, C), Optional.of(end), Optional.empty());
    }

    private void stopped(PeerId peer, LogEnd end) {
        heard.put(peer.nodeId(), status(disk(peer, end), false));
    }

    private static VoterStatus status(PeerDisk own, boolean holds) {
        return new VoterStatus(Optional.of(own.self()), own.incarnation(), own.founders(), holds, false, Disk.UNKNOWN)
                .withOwn(Optional.of(own));
    }

    private static String why(Step step) {
        return ((Step.Wait) step).why();
    }

    private static PeerPlan plan(Step step) {
        return ((Step.Run) step).plan();
    }
}
