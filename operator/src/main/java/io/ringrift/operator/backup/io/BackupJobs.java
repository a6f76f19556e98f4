package io.ringrift.operator.backup.io;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.backup.BackupPlanner;
import io.ringrift.operator.backup.BackupReport;
import io.ringrift.operator.backup.DesiredBackupJobs;
import io.ringrift.operator.backup.JobRun;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Ownership;
import io.ringrift.operator.observation.ClusterObservation;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the backup CronJob and the restore Job as they should be. It asks nothing about clusters without backups. */
public final class BackupJobs {
    private final KubernetesClient client;
    private final ObjectApplier applier;
    private final ObjectWrites writes;
    private final BackupChecker checker;
    private final InstantSource clock;

    public BackupJobs(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.applier = new ObjectApplier(client);
        this.writes = new ObjectWrites(clock);
        this.checker = new BackupChecker(client, clock);
        this.clock = clock;
    }

    /** Returns nothing if the cluster has no backups, and nothing is left of earlier ones but the files. */
    public Optional<BackupReport> reconcile(
            ClusterModel model, RingRiftClusterStatus recorded, ClusterObservation seen) {
        if (model.spec().backup() == null) {
            return recorded.backup() == null ? Optional.empty() : remove(model, recorded);
        }
        List<JobRun> runs;
        try {
            runs = runs(model);
        } catch (KubernetesClientException e) {
            requireForbidden(e);
            return Optional.of(BackupReport.failing(
                    new BackupPlanner(model, recorded, seen.raftLeader(), List.of(), Optional.empty(), clock.instant())
                            .status(),
                    "PermissionMissing",
                    "Backups need permissions for Jobs and CronJobs, which helm upgrade gives the operator: "
                            + Refusals.words(e)));
        }
        var planner = new BackupPlanner(
                model, recorded, seen.raftLeader(), runs, checker.obstacle(model, runs), clock.instant());
        // The CronJob changes first, or it would replace a deleted Job with one of the old settings.
        Stream<Optional<Obstacle>> applied =
                Stream.of(apply(model, planner.cronJob()), planner.jobToCreate().flatMap(job -> apply(model, job)));
        List<Obstacle> obstacles = Stream.concat(
                        applied, planner.jobsToDelete().stream().map(job -> delete(model, job)))
                .flatMap(Optional::stream)
                .filter(obstacle -> !obstacle.isUnanswered())
                .toList();
        return Optional.of(
                obstacles.isEmpty()
                        ? planner.report()
                        : BackupReport.failing(
                                planner.status(),
                                "JobRefused",
                                obstacles.getFirst().sentence()));
    }

    private List<JobRun> runs(ClusterModel model) {
        List<Job> jobs = list(Job.class, model);
        return JobRun.of(jobs, jobs.isEmpty() ? List.of() : list(Pod.class, model));
    }

    private <T extends HasMetadata> List<T> list(Class<T> kind, ClusterModel model) {
        return client.resources(kind)
                .inNamespace(model.namespace())
                .withLabel(DesiredBackupJobs.LABEL, model.name())
                .list()
                .getItems();
    }

    private Optional<BackupReport> remove(ClusterModel model, RingRiftClusterStatus recorded) {
        try {
            CronJob cronJob = client.resources(CronJob.class)
                    .inNamespace(model.namespace())
                    .withName(DesiredBackupJobs.cronJobName(model))
                    .get();
            return Stream.<HasMetadata>concat(Stream.ofNullable(cronJob), list(Job.class, model).stream())
                    .flatMap(object -> delete(model, object).stream())
                    .findFirst()
                    .map(obstacle -> BackupReport.failing(recorded.backup(), "JobRefused", obstacle.sentence()));
        } catch (KubernetesClientException e) {
            // An operator that may not read them has made none.
            requireForbidden(e);
            return Optional.empty();
        }
    }

    private <T extends HasMetadata> Optional<Obstacle> apply(ClusterModel model, T wanted) {
        return writes.attempt(wanted, () -> {
            Optional<T> live = Optional.ofNullable(client.resource(wanted).get());
            return live.flatMap(object -> Ownership.stranger(model, object))
                    .map(whose -> Obstacle.taken(wanted, whose))
                    .or(() -> applier.request(wanted, live)
                            .flatMap(request -> writes.write(wanted, request, written -> {})));
        });
    }

    private Optional<Obstacle> delete(ClusterModel model, HasMetadata object) {
        boolean ofCronJob = object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getKind().equals("CronJob")
                        && owner.getName().equals(DesiredBackupJobs.cronJobName(model)));
        return ofCronJob || Ownership.isOurs(model, object)
                ? writes.send(object, () -> client.resource(object).delete())
                : Optional.empty();
    }

    private static void requireForbidden(KubernetesClientException e) {
        if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
            throw e;
        }
    }
}
