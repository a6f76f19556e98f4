package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.VoterStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiskLossTest {
    private static final List<String> OTHERS = List.of("n-1", "n-2");
    private static final Duration START = Duration.ofSeconds(100);

    private final DiskLoss loss = new DiskLoss();
    private final Map<String, VoterStatus> heard = new HashMap<>();

    @Test
    void nobodyIsTakenForLostWhoseRaftIsOffOrWhoWasNotHeard() {
        heard.put("n-1", starts("n-1"));
        assertThat(atTheEnd()).as("n-2 was not heard").isEmpty();
        heard.put("n-2", new VoterStatus(Optional.empty(), 1, List.of(), false, false, VoterStatus.Disk.UNKNOWN));
        assertThat(atTheEnd()).as("n-2 has Raft off").isEmpty();
        heard.put("n-2", starts("n-2"));
        assertThat(atTheEnd())
                .hasValueSatisfying(sentence -> assertThat(sentence).startsWith("Data loss: "));
    }

    @Test
    void whoStartsFromItsDiskIsGivenTheTimeToSaySo() {
        OTHERS.forEach(other -> heard.put(other, starts(other)));
        assertThat(loss.told(heard, OTHERS, START)).isEmpty();
        Duration justBefore = START.plus(DiskLoss.STARTING).minusMillis(1);
        assertThat(loss.told(heard, OTHERS, justBefore)).isEmpty();
        heard.put(
                "n-2", new VoterStatus(Optional.of(peer("n-2")), 1, List.of(), true, false, VoterStatus.Disk.UNKNOWN));
        assertThat(loss.told(heard, OTHERS, START.plus(DiskLoss.STARTING))).isEmpty();
        heard.put("n-2", starts("n-2"));
        assertThat(loss.told(heard, OTHERS, START.plus(DiskLoss.STARTING)))
                .as("the time counts anew")
                .isEmpty();
    }

    @Test
    void timeThatItDidNotWaitDoesNotCount() {
        OTHERS.forEach(other -> heard.put(other, starts(other)));
        assertThat(loss.told(heard, OTHERS, START)).isEmpty();
        loss.reset();
        assertThat(loss.told(heard, OTHERS, START.plus(DiskLoss.STARTING))).isEmpty();
    }

    @Test
    void whoHoldsTheLogAndFoundTheLossIsBelievedAtOnce() {
        heard.put("n-2", new VoterStatus(Optional.of(peer("n-2")), 1, List.of(), true, true, VoterStatus.Disk.UNKNOWN));
        assertThat(loss.told(heard, OTHERS, START)).isPresent();
    }

    @Test
    void aChangeOfVotersThatCannotEndDoesNotHideTheLoss() {
        PeerId lost0 = new PeerId("n-0", "0000dead");
        PeerId lost1 = new PeerId("n-1", "0000dead");
        RaftReport changing = RaftReport.off()
                .withPreviousVoters(List.of(lost0, lost1, peer("n-2")))
                .withVoters(List.of(peer("n-0"), lost1, peer("n-2")));

        assertThat(DiskLoss.found(peer("n-2"), changing, Map.of("n-0", starts("n-0"), "n-1", starts("n-1"))))
                .hasValueSatisfying(sentence -> assertThat(sentence).contains("(n-0, n-1)"));
        assertThat(DiskLoss.found(peer("n-0"), changing, Map.of("n-1", starts("n-1"), "n-2", starts("n-2"))))
                .as("at the voter that was being taken in")
                .isPresent();
        assertThat(DiskLoss.found(peer("n-2"), changing, Map.of("n-0", starts("n-0"))))
                .as("n-1 may return with its disk")
                .isEmpty();
    }

    @Test
    void aGroupThatStoppedWithAnEvenSizeIsLostWithHalfItsDisks() {
        RaftReport two = RaftReport.off().withVoters(List.of(new PeerId("n-0", "0000dead"), peer("n-2")));
        assertThat(DiskLoss.found(peer("n-2"), two, Map.of("n-0", starts("n-0"))))
                .isPresent();
    }

    @Test
    void anOutdatedLogShowsNoLossIfTheNewDisksHaveALeader() {
        RaftReport outdated = RaftReport.off()
                .withVoters(List.of(new PeerId("n-0", "0000dead"), new PeerId("n-1", "0000dead"), peer("n-2")));
        VoterStatus led = FormerVoterTest.running("n-0", true);
        assertThat(DiskLoss.found(peer("n-2"), outdated, Map.of("n-0", led, "n-1", starts("n-1"))))
                .isEmpty();
    }

    private Optional<String> atTheEnd() {
        loss.told(heard, OTHERS, START);
        Optional<String> end = loss.told(heard, OTHERS, START.plus(DiskLoss.STARTING));
        loss.reset();
        return end;
    }

    /** A voter with Raft on whose peer does not run yet. */
    private static VoterStatus starts(String node) {
        return new VoterStatus(Optional.of(peer(node)), 1, List.of(), false, false, VoterStatus.Disk.UNKNOWN);
    }

    private static PeerId peer(String node) {
        return PeerId.parse(node + ".00000001").orElseThrow();
    }
}
