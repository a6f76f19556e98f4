package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.DiskUse;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.VoterStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The copy of the voter a is damaged. */
class DamagedCopyTest {
    private static final PeerId A = new PeerId("a", "0000000a");
    private static final PeerId B = new PeerId("b", "0000000b");
    private static final PeerId C = new PeerId("c", "0000000c");
    private static final List<PeerId> ALL = List.of(A, B, C);
    private static final PeerDisk DISK = new PeerDisk(A, 1, ALL);
    private static final RaftReport CANNOT_START = RaftReport.without(
                    Optional.of(DISK), RaftReport.State.FAILED, Optional.of("the snapshot is damaged"))
            .withDamaged(true);
    private static final RaftReport RUNS_WITHOUT_LOG =
            CANNOT_START.withState(RaftReport.State.RUNNING).withVoters(ALL);

    private final DamagedCopy copy = new DamagedCopy();
    private final Map<String, VoterStatus> heard = new HashMap<>();
    private Duration now = Duration.ZERO;

    private static VoterStatus sound(PeerId peer) {
        return new VoterStatus(Optional.of(peer), 1, ALL, true, false, VoterStatus.Disk.UNKNOWN);
    }

    private void hear(VoterStatus... reports) {
        for (VoterStatus said : reports) {
            String nodeId = said.peer().orElseThrow().nodeId();
            heard.put(nodeId, said);
            copy.heard(nodeId, now);
        }
    }

    private boolean deletes(RaftReport report) {
        copy.look(report, now);
        return copy.mayBeDeleted(DISK, report, List.of("a", "b", "c"), heard, now);
    }

    private boolean deletesAfterHearing(RaftReport report, VoterStatus... others) {
        copy.look(report, now);
        now = now.plus(DamagedCopy.PATIENCE);
        hear(others);
        return deletes(report);
    }

    @Test
    void aPeerThatCannotStartNeedsALeaderThatHasLastedWithoutIt() {
        copy.look(CANNOT_START, now);
        now = DamagedCopy.PATIENCE.minusSeconds(1);
        hear(sound(B), sound(C));
        now = DamagedCopy.PATIENCE;
        assertThat(deletes(CANNOT_START)).isFalse();

        hear(sound(B), sound(C));

        assertThat(deletes(CANNOT_START)).isTrue();
        assertThat(deletes(CANNOT_START.withDamaged(false))).isFalse();
    }

    @Test
    void whenAllLogsAreDeletedAtOnceEarlierReportsDoNotCount() {
        hear(sound(B), sound(C));
        assertThat(deletes(RUNS_WITHOUT_LOG)).isFalse();

        hear(sound(B).withRoom(DiskUse.Room.NONE), sound(C).withRoom(DiskUse.Room.NONE));
        assertThat(deletes(RUNS_WITHOUT_LOG)).isFalse();

        hear(sound(B), sound(C));
        assertThat(deletes(RUNS_WITHOUT_LOG)).isTrue();
    }

    static Stream<VoterStatus> noWitnesses() {
        return Stream.of(
                sound(C).withLed(false),
                sound(C).withRoom(DiskUse.Room.NONE),
                sound(C).withDisk(VoterStatus.Disk.ENDING),
                sound(C).withIncarnation(2),
                sound(C).withFounders(List.of(new PeerId("c", "000000ff"))));
    }

    @ParameterizedTest
    @MethodSource("noWitnesses")
    void aMajorityNeedsALastingLogAndALeaderInThisGroup(VoterStatus said) {
        assertThat(deletesAfterHearing(CANNOT_START, sound(B), said)).isFalse();
        assertThat(deletesAfterHearing(RUNS_WITHOUT_LOG, sound(B), said)).isFalse();
    }

    @Test
    void aVoterThatFellSilentIsNoWitness() {
        assertThat(deletesAfterHearing(RUNS_WITHOUT_LOG, sound(B))).isFalse();
        assertThat(deletesAfterHearing(RUNS_WITHOUT_LOG, sound(C))).isFalse();
    }

    @Test
    void newcomersDoNotCountBeforeTheyAreAMajorityOnTheirOwn() {
        for (RaftReport report : List.of(
                RUNS_WITHOUT_LOG.withVoters(List.of(A)),
                RUNS_WITHOUT_LOG.withVoters(List.of(A, B)),
                RUNS_WITHOUT_LOG.withPreviousVoters(List.of(A, B)),
                RUNS_WITHOUT_LOG.withVoters(List.of(A, B, new PeerId("c", "000000ff"))))) {
            assertThat(deletesAfterHearing(report, sound(B), sound(C)))
                    .as("%s after %s", report.voters(), report.previousVoters())
                    .isFalse();
        }
    }
}
