package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskOwnerTest {
    private static final DiskOwner OWNER = new DiskOwner("training", "a");

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "its own,                                    a, 1, training, true,  false, GO_ON",
        "its own without a group yet,                a, 0, training, false, false, GO_ON",
        "its own after the log was removed,          a, 1, training, false, false, START_NEW",
        "its own with a log that nobody knows,       a, 1, training, false, true,  START_NEW",
        "another node's,                             b, 1, training, true,  false, START_NEW",
        "another cluster's,                          a, 1, trainnig, false, true,  LEAVE",
        "another cluster's whose log was removed,    a, 1, trainnig, false, false, LEAVE",
        "another cluster's and another node's,       b, 1, trainnig, false, true,  LEAVE",
        "another cluster's that never had a group,   a, 0, trainnig, false, false, START_NEW",
        "its own as older agents write it,           a, 1, '',       true,  false, GO_ON",
        "without a group as older agents write it,   a, 0, '',       false, false, GO_ON",
        "removed log as older agents write it,       a, 1, '',       false, false, START_NEW",
        "another cluster's as older agents write it, a, 1, '',       false, true,  LEAVE",
    })
    void whoseStateADiskHolds(
            String disk,
            String nodeId,
            long incarnation,
            String cluster,
            boolean holdsLog,
            boolean holdsOther,
            DiskOwner.Verdict verdict) {
        assertThat(OWNER.judge(memory(nodeId, incarnation, cluster, holdsLog, holdsOther)))
                .as(disk)
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "trainnig, 'of cluster trainnig, and RINGRIFT_CLUSTER_NAME is training', RINGRIFT_CLUSTER_NAME=trainnig",
        "'',       'of a cluster with another name, and RINGRIFT_CLUSTER_NAME is training', the name that it had",
    })
    void theRefusalNamesBothAndAWayOut(String cluster, String names, String way) {
        assertThat(OWNER.refusal(memory("a", 1, cluster, false, true))).contains(names, way, "RINGRIFT_DATA_DIR");
    }

    private static DiskOwner.Memory memory(
            String nodeId, long incarnation, String cluster, boolean holdsLog, boolean holdsOther) {
        PeerDisk disk = new PeerDisk(new PeerId(nodeId, "00000001"), incarnation, List.of());
        return new DiskOwner.Memory(disk, Optional.of(cluster).filter(name -> !name.isEmpty()), holdsLog, holdsOther);
    }
}
