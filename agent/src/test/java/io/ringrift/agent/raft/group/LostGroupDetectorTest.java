package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.VoterStatus;
import io.ringrift.agent.raft.VoterStatus.Disk;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two other voters, and a member that does not vote. */
class LostGroupDetectorTest {
    private static final List<String> VOTERS = List.of("n-1", "n-2");
    private static final List<String> MEMBERS = List.of("n-1", "n-2", "n-3");

    private final LostGroupDetector lostGroupDetector = new LostGroupDetector();
    private final Map<String, VoterStatus> heard = new HashMap<>(Map.of(
            "n-1", said("n-1", Disk.WAITING),
            "n-2", said("n-2", Disk.NEW),
            "n-3", VoterStatus.NONE));

    @Test
    void itIsRefutedWhereNobodyHasTheLogForAWhile() {
        assertThat(refutedAfter(LostGroupDetector.PATIENCE.minusMillis(1))).isFalse();
        assertThat(refutedAfter(LostGroupDetector.PATIENCE)).isTrue();
    }

    @Test
    void whoMayHaveTheLogUpholdsIt() {
        heard.put("n-2", said("n-2", Disk.UNKNOWN));
        assertThat(refutedAfter(LostGroupDetector.PATIENCE.multipliedBy(9))).isFalse();
    }

    @Test
    void whoWasNotHeardUpholdsIt() {
        heard.remove("n-3");
        assertThat(refutedAfter(LostGroupDetector.PATIENCE.multipliedBy(9))).isFalse();
        assertThat(lostGroupDetector.waiting().orElseThrow()).endsWith("missing: n-3.");
    }

    @Test
    void itStaysRefutedUntilSomebodyHasALog() {
        assertThat(refutedAfter(LostGroupDetector.PATIENCE)).isTrue();
        heard.put("n-1", said("n-1", Disk.UNKNOWN));
        assertThat(refutedAfter(Duration.ZERO)).isTrue();
        heard.put("n-1", holds("n-1"));
        assertThat(refutedAfter(Duration.ZERO)).isFalse();
    }

    @Test
    void whoWaitsForAnotherGroupThanTheOneThatExistsIsOutdated() {
        PeerId self = new PeerId("n-0", "00000000");
        PeerDisk disk = new PeerDisk(self, 1, List.of(new PeerId("n-1", "11111111")));
        assertThat(LostGroupDetector.isOutdated(disk, heard)).isFalse();
        heard.put("n-2", holds("n-2"));
        assertThat(LostGroupDetector.isOutdated(disk, heard)).isTrue();
        assertThat(LostGroupDetector.isOutdated(new PeerDisk(self, 1, List.of(peer("n-2"))), heard))
                .isFalse();

        heard.put("n-1", holds("n-1"));
        assertThat(LostGroupDetector.isOutdated(new PeerDisk(self, 1, List.of(peer("n-2"))), heard))
                .as("one that says so is enough")
                .isFalse();
    }

    private boolean refutedAfter(Duration time) {
        lostGroupDetector.look(false, VOTERS, MEMBERS, heard, Duration.ZERO);
        lostGroupDetector.look(false, VOTERS, MEMBERS, heard, time);
        return lostGroupDetector.isRefuted();
    }

    private static VoterStatus said(String node, Disk disk) {
        return new VoterStatus(Optional.of(peer(node)), 1, List.of(peer(node)), false, false, disk);
    }

    private static VoterStatus holds(String node) {
        return new VoterStatus(Optional.of(peer(node)), 1, List.of(peer(node)), true, false, Disk.UNKNOWN);
    }

    private static PeerId peer(String node) {
        return new PeerId(node, "22222222");
    }
}
