package io.ringrift.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.observation.AgentReport.RaftPeer;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupPlannerTest {
    private static final Instant NOW = Instant.parse("2026-01-02T12:00:00Z");
    private static final String ENDED = "2026-01-02T11:59:00Z";
    private static final String COMPLETE =
            "{completionTime: '" + ENDED + "', conditions: [{type: Complete, status: 'True'}]}";
    private static final String FAILED = "{conditions: [{type: Failed, status: 'True'}]}";
    private static final String RUNNING = "{active: 1}";

    private final List<Job> jobs = new ArrayList<>();
    private final List<Pod> pods = new ArrayList<>();
    private ClusterModel model = model("backups", "IfEmpty");
    private RingRiftClusterStatus recorded = RingRiftClusterStatus.UNKNOWN.withStage(4);
    private Optional<BackupObstacle> obstacle = Optional.empty();
    private boolean awaitsRestore = false;

    private static ClusterModel model(String claim, String restore) {
        return Clusters.model(
                "{stage: 4, backup: {schedule: '0 3 * * *', claimName: " + claim + ", restore: " + restore + "}}");
    }

    private BackupPlanner planner() {
        RaftPeer leader = Reports.peer("demo-0", 1).withAwaitsRestore(awaitsRestore);
        return new BackupPlanner(model, recorded, Optional.of(leader), JobRun.of(jobs, pods), obstacle, NOW);
    }

    private void run(String name, int minutesAgo, String jobStatus, String podStatus) {
        String created = NOW.minusSeconds(60L * minutesAgo).toString();
        Job job = new JobBuilder(
                        name.equals("demo-restore")
                                ? DesiredBackupJobs.restoreJob(model)
                                : DesiredBackupJobs.trialJob(model, NOW))
                .editMetadata()
                .withName(name)
                .withUid(name)
                .withCreationTimestamp(created)
                .endMetadata()
                .withStatus(Serialization.unmarshal("---\n" + jobStatus, JobStatus.class))
                .build();
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withCreationTimestamp(created)
                .addNewOwnerReference()
                .withUid(name)
                .endOwnerReference()
                .endMetadata()
                .withStatus(Serialization.unmarshal("---\n" + podStatus, PodStatus.class))
                .build();
        jobs.add(job);
        pods.add(pod);
    }

    private static String exited(int code, String message) {
        return "{containerStatuses: [{state: {terminated: {exitCode: " + code + ", message: '" + message + "'}}}]}";
    }

    @Test
    void theNewestBackupThatHasEndedDecides() {
        assertThat(planner().report().reason()).isEqualTo("NoBackupYet");

        run("first", 9, COMPLETE, exited(0, "Saved a."));
        run("third", 0, RUNNING, "{phase: Pending}");
        assertThat(planner().report().good()).contains(true);
        assertThat(planner().report().message()).contains(ENDED, "Saved a.");

        run("second", 5, FAILED, exited(1, "No space left on device"));
        assertThat(planner().report().problem().orElseThrow()).contains("second", "No space left on device");
        assertThat(planner().status().lastSuccess()).isEqualTo(ENDED);
    }

    @Test
    void aRestoreJobStaysUntilItsResultIsRecorded() {
        awaitsRestore = true;
        assertThat(planner().jobToCreate()).contains(DesiredBackupJobs.restoreJob(model));
        assertThat(planner().cronJob().getSpec().getSuspend()).isTrue();

        run("demo-restore", 1, COMPLETE, exited(0, "Restored a."));
        awaitsRestore = false;
        assertThat(planner().jobsToDelete()).isEmpty();
        assertThat(planner().status().lastRestoreResult()).isEqualTo("Restored a.");

        recorded = recorded.withBackup(planner().status());
        assertThat(planner().jobsToDelete()).hasSize(1);
        assertThat(planner().cronJob().getSpec().getSuspend()).isFalse();
    }

    @Test
    void aMissingClaimIsNamedAndACorrectedOneReplacesTheJob() {
        awaitsRestore = true;
        run("demo-restore", 3, RUNNING, "{conditions: [{type: PodScheduled, message: claim not found}]}");
        assertThat(planner().report().problem().orElseThrow()).contains("claim not found", "Never");
        assertThat(planner().jobsToDelete()).isEmpty();

        model = model("other", "IfEmpty");
        assertThat(planner().jobsToDelete()).hasSize(1);
    }

    @Test
    void anUnreachableClusterIsKnownByItsCode() {
        run("failed", 1, FAILED, exited(1, "other words [code=unreachable]"));
        assertThat(planner().report().message()).contains("other words. If a NetworkPolicy");
    }

    @Test
    void aFullClaimIsReportedBesideTheLastSuccess() {
        run("good", 60, COMPLETE, exited(0, "Saved a."));
        run("failed", 1, FAILED, exited(1, "the claim did not take the backup"));

        assertThat(planner().report().reason()).isEqualTo("BackupFailed");
        assertThat(planner().report().message()).contains("the claim did not take the backup");
        assertThat(planner().status().lastSuccess()).isNotNull();
    }

    @Test
    void newSettingsAreTriedAtOnceAndOnlyOnce() {
        assertThat(planner().jobToCreate()).contains(DesiredBackupJobs.trialJob(model, NOW));
        run("trial", 1, RUNNING, "{phase: Pending}");
        assertThat(planner().jobToCreate()).isEmpty();

        jobs.clear();
        run("failed", 1, FAILED, exited(1, "https://demo does not answer (timed out) [code=unreachable]"));
        assertThat(planner().jobToCreate()).isEmpty();
        assertThat(planner().jobsToDelete()).isEmpty();
        assertThat(planner().report().message()).contains("NetworkPolicy", "ringrift.io/backups-of");

        run("scheduled", 0, COMPLETE, exited(0, "Saved a."));
        assertThat(planner().jobToCreate()).isEmpty();
        assertThat(planner().jobsToDelete())
                .extracting(job -> job.getMetadata().getName())
                .containsExactly("failed");
    }

    @Test
    void aCorrectionReplacesAJobThatWaitsAndForgetsItsFailure() {
        run("good", 60, COMPLETE, exited(0, "Saved a."));
        run("stuck", 3, RUNNING, "{phase: Pending, conditions: [{type: PodScheduled, message: no node}]}");
        recorded = recorded.withBackup(planner().status());
        assertThat(planner().report().reason()).isEqualTo("BackupFailed");

        model = model("other", "IfEmpty");

        assertThat(planner().jobsToDelete())
                .extracting(job -> job.getMetadata().getName())
                .containsExactly("stuck");
        assertThat(planner().jobToCreate()).isPresent();
        assertThat(planner().report().reason()).isEqualTo("NoBackupYet");
    }

    @Test
    void anObstacleIsReportedBeforeAnyBackupIsDueAndItsRemovalRetriesAFailure() {
        obstacle = BackupObstacle.ofClaim(model, Optional.empty());
        recorded = recorded.withStage(0);
        assertThat(planner().report().problem().orElseThrow())
                .contains("spec.backup.claimName is backups", "Create it");

        run("failed", 30, FAILED, "{}");
        recorded = recorded.withStage(4)
                .withConditions(List.of(new ConditionBuilder()
                        .withType("BackedUp")
                        .withReason("ClaimMissing")
                        .build()));
        assertThat(planner().jobToCreate()).isEmpty();

        obstacle = Optional.empty();
        assertThat(planner().jobToCreate()).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accessModes: [ReadOnlyMany]                     | read-only
            accessModes: [ReadWriteOnce], volumeMode: Block | Block
            """)
    void aClaimThatCannotTakeFilesIsNamed(String spec, String why) {
        var claim = Serialization.unmarshal(
                "---\n{metadata: {name: backups}, spec: {" + spec + "}}", PersistentVolumeClaim.class);

        assertThat(BackupObstacle.ofClaim(model, Optional.of(claim))
                        .orElseThrow()
                        .message())
                .contains(why);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 30 2 *          | true
            0 3 31 apr,06 ?     | true
            0 3 30-31 FEB *     | true
            0 3 29 2 *          | false
            0 3 30 2 mon        | false
            0 3 31 2-3 *        | false
            0 3 1,31 4 *        | false
            0 3 */2 2 *         | false
            0 3 31 * *          | false
            """)
    void aScheduleForADayThatDoesNotExistIsFound(String schedule, boolean never) {
        assertThat(CronSchedule.neverRuns(schedule)).isEqualTo(never);
    }

    @Test
    void reloaderLeavesTheJobsAloneWhenTheTokenChanges() {
        var cronJob = planner().cronJob();

        assertThat(List.of(
                        cronJob.getMetadata(),
                        cronJob.getSpec().getJobTemplate().getMetadata(),
                        DesiredBackupJobs.restoreJob(model).getMetadata()))
                .allSatisfy(metadata -> assertThat(
                                metadata.getAnnotations().get("secrets.exclude.reloader.stakater.com/reload"))
                        .contains("demo-token-ring", "demo-tls"));
    }

    @Test
    void aStoppedClusterRunsNoBackupAndReportsNoFailure() {
        run("demo-backup-1", 1, RUNNING, "{}");
        model = model.withStopped(true);

        assertThat(planner().cronJob().getSpec().getSuspend()).isTrue();
        assertThat(planner().jobsToDelete()).isEqualTo(jobs);
        assertThat(planner().report().good()).isEmpty();
        jobs.clear();
        assertThat(planner().jobToCreate()).isEmpty();
    }

    @Test
    void backupsRollNoPodAndTheirPodsAreNoMembers() {
        ClusterModel plain = Clusters.model("stage: 4");
        assertThat(TemplateDigest.of(model)).isEqualTo(TemplateDigest.of(plain));
        assertThat(RuntimeConfig.digest(model("backups", "Never")))
                .isEqualTo(RuntimeConfig.digest(plain))
                .isNotEqualTo(RuntimeConfig.digest(model));
        PodTemplateSpec pod = DesiredBackupJobs.restoreJob(model).getSpec().getTemplate();
        assertThat(Labels.cluster(pod.getMetadata())).isEmpty();
    }
}
