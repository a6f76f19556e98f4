package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.agents.PoolRequests;
import io.ringrift.operator.kube.Evictions;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueLoad;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolObjects;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.pool.Reason;
import io.ringrift.operator.pool.ScalePlan;
import io.ringrift.operator.work.WorkProtection;
import io.ringrift.operator.workload.io.PodMonitors;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import io.vertx.core.Future;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the changes that one pool needs: pods, cordons and other objects. Used by the pool's thread alone. */
final class PoolActor {
    /** The rest follow in the next pass, which starts from a fresh reading of the queue. */
    private static final int MOST_AT_ONCE = 50;

    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(10);
    private static final Duration CHECK_OBJECTS = Duration.ofMinutes(2);
    private static final Duration RENEW_BELOW =
            PoolRequests.CORDON_TTL.multipliedBy(2).dividedBy(3);

    /** Without digits no name can be that of a member, and without vowels none is a word. */
    private static final String LETTERS = "bcdfghjklmnpqrstvwxz";

    private static final int SUFFIX_LENGTH = 7;

    private final ResourceID pool;
    private final String namespace;
    private final KubernetesClient client;
    private final OneTry once;
    private final AgentSync agents;
    private final PodStore store;
    private final Evictions evictions;
    private final PodPatcher patcher;
    private final ObjectApplier applier;
    private final PodMonitors podMonitors;
    private final InstantSource clock;
    private final Backoff creating = new Backoff();
    private final Backoff applying = new Backoff();
    private final Backoff monitoring = new Backoff();
    private final Backoff annotating = new Backoff();
    private final Backoff cordoning = new Backoff();
    private final Map<String, Backoff> evicting = new HashMap<>();
    private List<NetworkPolicy> applied = List.of();
    private Instant appliedAt = Instant.MIN;
    private Instant monitoredAt = Instant.MIN;

    /** Remembers a refusal, so that the same request is not repeated with every pass. */
    private final class Backoff {
        private Optional<Reason> problem = Optional.empty();
        private Instant until = Instant.MIN;

        boolean isWaiting() {
            return clock.instant().isBefore(until);
        }

        void refused(String reason, String message) {
            problem = Optional.of(new Reason(reason, message));
            until = clock.instant().plus(AFTER_REFUSAL);
        }

        void reset() {
            problem = Optional.empty();
            until = Instant.MIN;
        }
    }

    PoolActor(
            ResourceID pool,
            KubernetesClient client,
            AgentSync agents,
            PodStore store,
            PodMonitors podMonitors,
            InstantSource clock) {
        this.pool = pool;
        this.namespace = pool.getNamespace().orElseThrow();
        this.client = client;
        this.once = new OneTry(client, ObjectWrites.TIMEOUT);
        this.agents = agents;
        this.store = store;
        this.evictions = new Evictions(client, clock);
        this.patcher = new PodPatcher(client, clock);
        this.applier = new ObjectApplier(client);
        this.podMonitors = podMonitors;
        this.clock = clock;
    }

    /** What the API server has refused, and is still needed. */
    Optional<Reason> refusal() {
        if (!cordoning.isWaiting()) {
            cordoning.reset();
        }
        return Stream.concat(
                        Stream.of(applying, creating, cordoning, annotating, monitoring), evicting.values().stream())
                .flatMap(backoff -> backoff.problem.stream())
                .findFirst();
    }

    /** Makes the pool's NetworkPolicies these. They are compared with what is stored only every few minutes. */
    void applyPolicies(List<NetworkPolicy> wanted) {
        boolean recent = wanted.equals(applied) && clock.instant().isBefore(appliedAt.plus(CHECK_OBJECTS));
        if (recent || applying.isWaiting()) {
            return;
        }
        try {
            if (wanted.isEmpty()) {
                deletePolicies();
            }
            wanted.forEach(this::apply);
            applied = wanted;
            appliedAt = clock.instant();
            applying.reset();
        } catch (KubernetesClientException e) {
            applying.refused("NetworkPolicyRefused", "A NetworkPolicy of the pool is refused: " + Refusals.words(e));
        }
    }

    /** Has the pods scraped if the Prometheus operator is installed. This is checked every few minutes. */
    void applyPodMonitor(PoolObjects objects) {
        if (monitoring.isWaiting() || clock.instant().isBefore(monitoredAt.plus(CHECK_OBJECTS))) {
            return;
        }
        try {
            if (podMonitors.supported(namespace)) {
                apply(objects.podMonitor());
            }
            monitoredAt = clock.instant();
            monitoring.reset();
        } catch (KubernetesClientException e) {
            monitoring.refused("PodMonitorRefused", "The PodMonitor of the pool is refused: " + Refusals.words(e));
        }
    }

    private <T extends HasMetadata> void apply(T wanted) {
        var _ = applier.request(
                        wanted, Optional.ofNullable(client.resource(wanted).get()))
                .map(Supplier::get);
    }

    void deletePolicies() {
        for (String name : PoolObjects.policyNames(pool.getName())) {
            Optional.ofNullable(client.resources(NetworkPolicy.class)
                            .inNamespace(namespace)
                            .withName(name)
                            .get())
                    .filter(policy -> pool.getName()
                            .equals(policy.getMetadata().getLabels().get(Labels.POOL)))
                    .ifPresent(policy -> client.resource(policy).delete());
        }
    }

    /** Returns how many pods were created. It stops at the first refusal. */
    int create(PoolObjects objects, int count, long generation) {
        if (count == 0) {
            creating.reset();
        }
        int created = 0;
        // Without its policies a pod could not gossip with the members, and its ports would be open.
        while (created < Math.min(count, MOST_AT_ONCE) && !creating.isWaiting() && applying.problem.isEmpty()) {
            String name = newName();
            Pod pod = objects.pod(name, generation);
            store.expect(pool, PoolPod.expected(name, objects.digest(), clock.instant()));
            try {
                once.call(api -> api.resource(pod).create());
                creating.reset();
                created++;
            } catch (KubernetesClientException e) {
                // After a timeout the pod may exist all the same.
                if (e.getCode() > 0 && e.getCode() != HttpURLConnection.HTTP_GATEWAY_TIMEOUT) {
                    store.unexpect(pool, name);
                }
                String words = Refusals.words(e).replace(name, pool.getName() + "-...");
                creating.refused("PodsRefused", "A pod cannot be created: " + words);
            }
        }
        return created;
    }

    /** Cordons the draining pods, and releases those that stay after all. */
    void cordon(ResourceID cluster, ScalePlan plan, List<PoolPod> pods, QueueLoad.Read queue) {
        Function<String, Duration> left = pod -> queue.cordons().getOrDefault(pod, Duration.ZERO);
        plan.release().stream().limit(MOST_AT_ONCE).forEach(pod -> ask(cluster, at -> at.release(pod)));
        // A grace period may outlast a cordon, and a worker that ignores SIGTERM would then claim again.
        Stream<String> terminating = pods.stream()
                .filter(pod -> pod.isLeaving() && pod.takesPlace(clock.instant()))
                .map(PoolPod::name)
                .filter(queue.cordons()::containsKey);
        Stream.concat(plan.draining().stream().map(ScalePlan.Drain::pod), terminating)
                .filter(pod -> left.apply(pod).compareTo(RENEW_BELOW) < 0)
                .sorted(Comparator.comparing(left))
                .limit(MOST_AT_ONCE)
                .forEach(pod -> ask(cluster, at -> at.cordon(pod, false)));
    }

    /** Returns the removals that were made. One that needs a cordon is left out if the pod has taken work meanwhile. */
    List<ScalePlan.Removal> remove(ResourceID cluster, List<ScalePlan.Removal> removals) {
        evicting.keySet()
                .retainAll(removals.stream().map(ScalePlan.Removal::pod).collect(Collectors.toSet()));
        List<ScalePlan.Removal> due = removals.stream()
                .filter(removal -> !evicting.containsKey(removal.pod())
                        || !evicting.get(removal.pod()).isWaiting())
                .limit(MOST_AT_ONCE)
                .toList();
        List<ScalePlan.Removal> removed = new ArrayList<>();
        for (ScalePlan.Removal removal : due) {
            boolean mayGo = !removal.ifIdle() || ask(cluster, at -> at.cordon(removal.pod(), true));
            if (mayGo && evict(removal.pod())) {
                removed.add(removal);
            }
        }
        return removed;
    }

    /** Sets and removes the annotations that hold off node autoscalers. */
    void protect(List<PoolPod> pods, boolean protect, QueueLoad queue) {
        QueueObservation observation = switch (queue) {
            case QueueLoad.Read read -> new QueueObservation.Read(read.held(), Set.of(), Set.of(), Set.of());
            case QueueLoad.Off _ -> new QueueObservation.Off();
            case QueueLoad.Unreadable(String reason) -> new QueueObservation.Unreadable(reason);
        };
        patch(WorkProtection.changes(metadata(pods).toList(), protect, observation, clock.instant()).stream()
                .map(change -> new PodPatch.Annotate(
                        PodObservation.of(change.pod()),
                        change.pod().getMetadata().getResourceVersion(),
                        change.annotations())));
    }

    /** Brings the cluster's {@code spec.commonMetadata} to the pods that run. */
    void relabel(List<PoolPod> pods, PoolObjects objects) {
        patch(PodPatch.commonMetadata(objects.podMetadata(), metadata(pods)).stream());
    }

    /** Has the kubelets refresh the mounted configuration now, instead of within a minute or two. */
    void touch(List<PoolPod> pods, long generation) {
        patch(metadata(pods)
                .map(PodObservation::of)
                .filter(pod -> pod.touched().orElse(0) < generation)
                .map(pod -> new PodPatch.Touch(pod, generation)));
    }

    private void patch(Stream<PodPatch> patches) {
        if (!annotating.isWaiting()) {
            patcher.patch(namespace, patches.limit(MOST_AT_ONCE).toList())
                    .filter(Obstacle::isRefused)
                    .ifPresentOrElse(why -> annotating.refused("PatchRefused", why.sentence()), annotating::reset);
        }
    }

    private Stream<Pod> metadata(List<PoolPod> pods) {
        return pods.stream().filter(pod -> !pod.isLeaving()).flatMap(pod -> store.metadata(pool, pod.name()).stream());
    }

    private boolean evict(String name) {
        Optional<Pod> pod = store.metadata(pool, name);
        if (pod.isEmpty()) {
            return false;
        }
        Optional<String> refusal = evictions.evict(
                pool, name, pod.get().getMetadata().getUid(), () -> store.evicted(pool, name, clock.instant()));
        refusal.ifPresent(why -> evicting.computeIfAbsent(name, any -> new Backoff())
                .refused("EvictionRefused", "A pod cannot be removed yet: " + why));
        return refusal.isEmpty();
    }

    /** False if the queue says no or does not answer. After a failure the other requests wait too. */
    private boolean ask(ResourceID cluster, Function<PoolRequests, Future<Boolean>> request) {
        try {
            return !cordoning.isWaiting()
                    && agents.atQueue(cluster, request).toCompletableFuture().join();
        } catch (CompletionException failure) {
            cordoning.refused(
                    "CordonRefused",
                    "A pod cannot be cordoned: " + failure.getCause().getMessage());
            return false;
        }
    }

    private String newName() {
        return ThreadLocalRandom.current()
                .ints(SUFFIX_LENGTH, 0, LETTERS.length())
                .mapToObj(at -> LETTERS.substring(at, at + 1))
                .collect(Collectors.joining("", pool.getName() + "-", ""));
    }
}
