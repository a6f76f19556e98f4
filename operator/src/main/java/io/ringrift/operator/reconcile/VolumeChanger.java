package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.admission.io.PodDryRun;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.storage.ClaimChanges;
import io.ringrift.operator.storage.ClaimTemplates;
import io.ringrift.operator.storage.Growth;
import io.ringrift.operator.storage.MissingPods;
import io.ringrift.operator.storage.StorageOrigin;
import io.ringrift.operator.storage.VolumeReport;
import io.ringrift.operator.storage.io.Claims;
import io.ringrift.operator.workload.DesiredStatefulSet;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out a change of the claim templates: checks that the StatefulSet can be recreated, enlarges claims, and
 * creates the pods that the StatefulSet's controller does not reach. Every step may be repeated. Thread-safe.
 */
public final class VolumeChanger {
    /** Each is a request of some milliseconds; the next reconciliation finds the rest. */
    private static final int MOST_AT_ONCE = 50;

    private final Claims claims;
    private final OneTry client;
    private final ObjectWrites writes;
    private final ObjectWrites dryRuns;

    /** @param client with the permissions to list, create and patch claims, and to create pods and StatefulSets */
    public VolumeChanger(KubernetesClient client, InstantSource clock) {
        this.claims = new Claims(client);
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock);
        this.dryRuns = new ObjectWrites(clock);
    }

    /** @param keepsWorkload the outdated StatefulSet must not be deleted yet */
    public record Result(VolumeReport report, boolean keepsWorkload) {}

    /**
     * Takes the next step, and asks the API server nothing while no change is under way.
     *
     * @param raftRuns whether a voter with an empty disk gets the state from the others
     */
    public Result change(ClusterModel model, RingRiftClusterStatus status, boolean raftRuns) {
        if (!VolumeReport.isDue(model, status)) {
            return new Result(VolumeReport.CURRENT, false);
        }
        List<PersistentVolumeClaim> existing = claims.of(model);
        Optional<StatefulSet> outdated = StorageOrigin.outdatedWorkload(model);
        boolean keep = false;
        if (outdated.filter(workload -> !workload.isMarkedForDeletion()).isPresent()) {
            List<String> refusals = ClaimChanges.refusals(model, existing, raftRuns);
            if (!refusals.isEmpty()) {
                return new Result(VolumeReport.refused(refusals), true);
            }
            List<Obstacle> obstacles = obstaclesOfSuccessor(model, outdated.get());
            refusals = obstacles.stream()
                    .filter(obstacle -> !obstacle.isUnanswered())
                    .map(Obstacle::sentence)
                    .toList();
            if (!refusals.isEmpty()) {
                return new Result(VolumeReport.refused(refusals).causedBy(obstacles), true);
            }
            keep = !obstacles.isEmpty() || !VolumeReport.isUnfinished(status);
        }
        List<Growth> growths = Growth.of(model, existing);
        return new Result(grow(outdated.isPresent(), growths), keep);
    }

    /** Returns why a member's pod or claim could not be created. */
    public List<Obstacle> createMissingPods(ClusterModel model, List<Pod> pods) {
        List<Obstacle> obstacles = new ArrayList<>();
        MissingPods.of(model, pods).stream().limit(MOST_AT_ONCE).forEach(objects -> {
            for (HasMetadata object : objects) {
                Optional<Obstacle> obstacle = writes.send(object, () -> create(object, false));
                if (obstacle.isPresent()) {
                    obstacles.add(obstacle.get());
                    return;
                }
            }
        });
        return obstacles;
    }

    /** Without a StatefulSet no lost pod returns, so the old one stays until the new one is known to be accepted. */
    private List<Obstacle> obstaclesOfSuccessor(ClusterModel model, StatefulSet outdated) {
        StatefulSet successor = DesiredStatefulSet.of(model.with(Optional.empty()));
        List<Obstacle> obstacles = new ArrayList<>(claims.taken(model, successor, Optional.empty()));
        dryRuns.send(successor, () -> {
                    create(successor, true);
                    if (TemplateDigest.differ(outdated, successor)) {
                        new PodDryRun(client)
                                .check(outdated.edit()
                                        .withSpec(successor.getSpec())
                                        .build());
                    }
                })
                .ifPresent(obstacles::add);
        for (PersistentVolumeClaim template : ClaimTemplates.added(model)) {
            HasMetadata claim =
                    ClaimTemplates.claimOf(model, template, model.members().getFirst());
            dryRuns.send(claim, () -> create(claim, true)).ifPresent(obstacles::add);
        }
        return obstacles;
    }

    /** The API server validates and admits an object before it finds that the name is in use. */
    private void create(HasMetadata object, boolean dryRun) {
        try {
            client.call(once -> once.resource(object).dryRun(dryRun).create());
        } catch (KubernetesClientException e) {
            // A quota counts the old StatefulSet too, although that goes first.
            boolean countedTwice =
                    object instanceof StatefulSet && Refusals.words(e).contains("exceeded quota");
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT && !countedTwice) {
                throw e;
            }
        }
    }

    /** Reports the first refusal. */
    private VolumeReport grow(boolean recreating, List<Growth> growths) {
        List<VolumeReport> refusals = new ArrayList<>();
        growths.stream()
                .filter(growth -> !growth.isRequested())
                .limit(MOST_AT_ONCE)
                .forEach(growth -> writes.send(growth.patch(), () -> patch(growth.patch()))
                        .filter(Obstacle::isRefused)
                        .ifPresent(obstacle -> refusals.add(
                                VolumeReport.of(recreating, growths, Optional.of(growth.refusal(obstacle.words())))
                                        .causedBy(List.of(obstacle)))));
        return refusals.isEmpty() ? VolumeReport.of(recreating, growths, Optional.empty()) : refusals.getFirst();
    }

    private void patch(PersistentVolumeClaim patch) {
        client.call(once -> once.resource(patch)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        once.getKubernetesSerialization().asJson(patch)));
    }
}
