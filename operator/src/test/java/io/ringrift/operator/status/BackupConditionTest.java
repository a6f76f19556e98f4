package io.ringrift.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.BackupStatus;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.ReplicatedStateStatus.LostState;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.backup.BackupReport;
import io.ringrift.operator.model.Clusters;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupConditionTest {
    private static final Instant LOST = Instant.parse("2026-01-02T12:00:00.500Z");
    private static final String RESULT = "Restored demo/1-a/b.gz.";

    @Test
    void theStatusThatFirstShowsARestoreNoLongerAdvisesOne() {
        assertThat(dataLoss("IfEmpty", "2026-01-02T12:00:09Z")).contains(RESULT).doesNotContain("kubectl patch");
    }

    @Test
    void aRestoreFromBeforeTheLossIsNotTakenForItsRepair() {
        assertThat(dataLoss("IfEmpty", "2026-01-02T11:00:00Z"))
                .contains("see the condition BackedUp")
                .doesNotContain(RESULT, "kubectl patch");
        assertThat(dataLoss("Never", "2026-01-02T11:00:00Z")).contains("kubectl patch");
    }

    @Test
    void theNewestBackupAndItsRestoreComeBeforeTheCommandThatGivesTheDataUp() {
        assertThat(dataLoss("Never", null, "2026-01-02T11:00:04Z"))
                .containsSubsequence(
                        "The newest backup is of 2026-01-02T11:00:04Z, on claim b",
                        "kubectl patch",
                        "{\"spec\":{\"backup\":{\"restore\":\"IfEmpty\"}}}",
                        "gives the data up",
                        "kubectl annotate");
        assertThat(dataLoss("Never", null, null))
                .containsSubsequence("If claim b holds a backup", "kubectl patch", "kubectl annotate");
    }

    private static String dataLoss(String policy, String lastRestore) {
        return dataLoss(policy, lastRestore, null);
    }

    private static String dataLoss(String policy, String lastRestore, String lastSuccess) {
        RingRiftCluster cluster =
                Clusters.cluster("{stage: 4, backup: {schedule: '0 3 * * *', claimName: b, restore: " + policy + "}}");
        cluster.getMetadata().setGeneration(1L);
        var state = new ReplicatedStateStatus(null, null, null, 0, new LostState("1-a", LOST.toString()));
        RingRiftClusterStatus status = RingRiftClusterStatus.UNKNOWN
                .withReplicatedState(state)
                .withConditions(DataLossCondition.withLostState(cluster, state, LOST));
        cluster.setStatus(status);
        var report = new BackupReport(
                new BackupStatus("b", lastSuccess, lastRestore, RESULT),
                Optional.empty(),
                "NoBackupYet",
                "x",
                Duration.ZERO);

        return BackupCondition.addTo(status, Optional.of(report), cluster, LOST.plusSeconds(10)).conditions().stream()
                .filter(condition -> condition.getType().equals(DataLossCondition.TYPE))
                .findFirst()
                .orElseThrow()
                .getMessage();
    }
}
