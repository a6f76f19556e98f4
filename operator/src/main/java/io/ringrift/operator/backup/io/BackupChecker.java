package io.ringrift.operator.backup.io;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.backup.BackupObstacle;
import io.ringrift.operator.backup.DesiredBackupJobs;
import io.ringrift.operator.backup.JobRun;
import io.ringrift.operator.kube.AnswerCache;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Asks the API server whether a backup could run now. Without the permission for a question, it assumes so. Thread-safe. */
final class BackupChecker {
    /** The operator's own missing permission says nothing about the Job's controller. */
    private static final String NO_PERMISSION = "cannot create resource";

    private final KubernetesClient client;
    private final OneTry dryRuns;
    private final ObjectWrites writes;
    private final AnswerCache<BackupObstacle> answers;

    BackupChecker(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.dryRuns = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock);
        this.answers = new AnswerCache<>(clock);
    }

    Optional<BackupObstacle> obstacle(ClusterModel model, List<JobRun> runs) {
        // A pod that exists was admitted, and a second one might exceed a quota that one fits.
        boolean admitted = runs.stream().anyMatch(JobRun::hasLivePod);
        return answers.to(
                "whether the backups " + DesiredBackupJobs.settings(model) + " of " + model.qualifiedName()
                        + " can run",
                () -> BackupObstacle.ofClaim(model, claim(model))
                        .or(() -> admitted ? Optional.empty() : refusal(model)));
    }

    /** The operator may list claims, but not get them. */
    private Optional<PersistentVolumeClaim> claim(ClusterModel model) {
        return client
                .persistentVolumeClaims()
                .inNamespace(model.namespace())
                .withField("metadata.name", model.spec().backup().claimName())
                .list()
                .getItems()
                .stream()
                .findFirst();
    }

    /** A dry run passes through quotas, Pod Security and admission webhooks like a real pod. */
    private Optional<BackupObstacle> refusal(ClusterModel model) {
        Pod pod = DesiredBackupJobs.backupPod(model);
        return writes.send(
                        pod,
                        () -> dryRuns.call(once -> once.resource(pod).dryRun().create()))
                .filter(Obstacle::isRefused)
                .map(Obstacle::words)
                .filter(words -> !words.contains(NO_PERMISSION))
                .map(BackupObstacle::ofRefusedPod);
    }
}
