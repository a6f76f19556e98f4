package io.ringrift.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.ringrift.operator.observation.AgentReport.RaftPeer;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.workload.TemplateDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupPlannerTest {
    private static final Instant NOW = Instant.parse("2026-01-02T12:00:00Z");
    private static final String ENDED = "2026-01-02T11:59:00Z";
    private static final String COMPLETE =
            "{completionTime: '" + ENDED + "', conditions: [{type: Complete, status: 'True'}]}";
    private static final String RUNNING = "{active: 1}";

    private final List<Job> jobs = new ArrayList<>();
    private final List<Pod> pods = new ArrayList<>();
    private ClusterModel model = model("backups", "IfEmpty");
    private RingRiftClusterStatus recorded = RingRiftClusterStatus.UNKNOWN.withStage(4);
    private Optional<Boolean> awaitsRestore = Optional.of(false);

    private static ClusterModel model(String claim, String restore) {
        return Clusters.model(
                "{stage: 4, backup: {schedule: '0 3 * * *', claimName: " + claim + ", restore: " + restore + "}}");
    }

    private BackupPlanner planner() {
        RaftPeer leader = Reports.peer("demo-0", 1).withAwaitsRestore(awaitsRestore);
        return new BackupPlanner(model, recorded, Optional.of(leader), JobRun.of(jobs, pods), NOW);
    }

    private void run(String name, int minutesAgo, String jobStatus, String podStatus) {
        String created = NOW.minusSeconds(60L * minutesAgo).toString();
        Job job = new JobBuilder(DesiredBackupJobs.restoreJob(model))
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

        run("second", 5, "{conditions: [{type: Failed, status: 'True'}]}", exited(1, "No space left on device"));
        assertThat(planner().report().problem().orElseThrow()).contains("second", "No space left on device");
        assertThat(planner().status().lastSuccess()).isEqualTo(ENDED);
    }

    @Test
    void aRestoreJobStaysUntilItsResultIsRecorded() {
        assertThat(planner().jobToCreate()).isEmpty();
        awaitsRestore = Optional.of(true);
        assertThat(planner().jobToCreate()).isPresent();
        assertThat(planner().cronJob().getSpec().getSuspend()).isTrue();

        run("demo-restore", 1, COMPLETE, exited(0, "Restored a."));
        awaitsRestore = Optional.of(false);
        assertThat(planner().jobToDelete()).isEmpty();
        assertThat(planner().status().lastRestoreResult()).isEqualTo("Restored a.");

        recorded = recorded.withBackup(planner().status());
        assertThat(planner().jobToDelete()).isPresent();
        assertThat(planner().cronJob().getSpec().getSuspend()).isFalse();
    }

    @Test
    void aMissingClaimIsNamedAndACorrectedOneReplacesTheJob() {
        awaitsRestore = Optional.of(true);
        run("demo-restore", 3, RUNNING, "{conditions: [{type: PodScheduled, message: claim not found}]}");
        assertThat(planner().report().problem().orElseThrow()).contains("claim not found", "Never");
        assertThat(planner().jobToDelete()).isEmpty();

        model = model("other", "IfEmpty");
        assertThat(planner().jobToDelete()).isPresent();
    }

    @Test
    void olderAgentsAreNamed() {
        awaitsRestore = Optional.empty();
        assertThat(planner().report().problem().orElseThrow()).contains("spec.agent.image");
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
