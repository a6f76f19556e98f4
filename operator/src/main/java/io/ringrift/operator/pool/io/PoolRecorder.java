package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.pool.PoolReport;
import io.ringrift.operator.pool.Reason;
import io.ringrift.operator.status.io.OutdatedCrd;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes one pool's status, finalizer and Events. Used by the pool's thread alone, apart from {@link #shown}. */
final class PoolRecorder {
    /** Keeps a deleted pool until its pods are drained. An empty pool has none, so it can go without an operator. */
    private static final String FINALIZER = RingRiftCluster.GROUP + "/drain";

    /** Short work items change the counts all the time. */
    private static final Duration BETWEEN_WRITES = Duration.ofSeconds(1);

    private final KubernetesClient client;
    private final OneTry once;
    private final EventRecorder events;
    private final InstantSource clock;
    private RingRiftPoolStatus status;
    private Instant writtenAt = Instant.MIN;

    /** The last written status, if an older CRD has dropped some of its fields. */
    private Optional<RingRiftPoolStatus> pruned = Optional.empty();

    /** The version from which the finalizer was removed. The watch may still show that one. */
    private String releasedVersion = "";

    /** Present from a failed pass until the next good one. */
    private volatile Optional<RingRiftPoolStatus> failure = Optional.empty();

    PoolRecorder(RingRiftPool pool, KubernetesClient client, EventRecorder events, InstantSource clock) {
        this.client = client;
        this.once = new OneTry(client, ObjectWrites.TIMEOUT);
        this.events = events;
        this.clock = clock;
        this.status = pool.knownStatus();
    }

    /** The newest status, which may not be written yet. */
    RingRiftPoolStatus status() {
        return status;
    }

    /** The pool as metrics and the page are to show it. The failure may be that its status cannot be written. */
    RingRiftPool shown(RingRiftPool stored) {
        return failure.map(failed -> {
                    var pool = new RingRiftPool();
                    pool.setMetadata(stored.getMetadata());
                    pool.setSpec(stored.getSpec());
                    pool.setStatus(failed);
                    return pool;
                })
                .orElse(stored);
    }

    Optional<Reason> crdWarning() {
        return pruned.map(any -> new Reason("CrdOutdated", OutdatedCrd.warning(RingRiftPool.class)));
    }

    void publish(RingRiftPool pool, List<Transition> news) {
        news.forEach(transition -> events.publish(pool, transition));
    }

    void record(RingRiftPool pool, RingRiftPoolStatus next, List<Transition> news) {
        publish(pool, news);
        store(pool, next);
        failure = Optional.empty();
    }

    /** Throws nothing. */
    void recordFailure(RingRiftPool pool, Reason reason) {
        // A pass that fails at writing its status must not count as a recovery, or each would warn anew.
        status = failure.orElse(status);
        RingRiftPoolStatus failed = PoolReport.failed(pool, status, reason, clock.instant());
        failure = Optional.of(failed);
        writtenAt = Instant.MIN;
        try {
            store(pool, failed);
        } catch (RuntimeException alsoRefused) {
            // The log has the first failure, and the metrics show it.
        }
    }

    private void store(RingRiftPool pool, RingRiftPoolStatus next) {
        PoolReport.warning(status, next).ifPresent(warning -> events.publish(pool, warning));
        status = next;
        Duration pause = pruned.equals(Optional.of(next)) ? OutdatedCrd.TRY_AGAIN : BETWEEN_WRITES;
        if (!next.equals(pool.knownStatus()) && !clock.instant().isBefore(writtenAt.plus(pause))) {
            writtenAt = clock.instant();
            String patch = json(List.of(
                    Map.of(
                            "op",
                            "test",
                            "path",
                            "/metadata/uid",
                            "value",
                            pool.getMetadata().getUid()),
                    Map.of("op", "add", "path", "/status", "value", next)));
            write(() -> {
                RingRiftPool stored = once.call(
                        api -> api.resource(pool).subresource("status").patch(PatchContext.of(PatchType.JSON), patch));
                pruned = Optional.of(next).filter(sent -> !sent.equals(stored.knownStatus()));
            });
        }
    }

    /** Returns whether the pool has the finalizer; if not, it is added. */
    boolean hold(RingRiftPool pool) {
        return isHeld(pool)
                || setFinalizers(
                        pool,
                        Stream.concat(pool.getFinalizers().stream(), Stream.of(FINALIZER))
                                .distinct()
                                .toList());
    }

    boolean isHeld(RingRiftPool pool) {
        return pool.hasFinalizer(FINALIZER)
                && !releasedVersion.equals(pool.getMetadata().getResourceVersion());
    }

    void letGo(RingRiftPool pool) {
        List<String> others = pool.getFinalizers().stream()
                .filter(name -> !name.equals(FINALIZER))
                .toList();
        if (isHeld(pool) && setFinalizers(pool, others)) {
            releasedVersion = pool.getMetadata().getResourceVersion();
        }
    }

    private boolean setFinalizers(RingRiftPool pool, List<String> finalizers) {
        String patch = json(Map.of(
                "metadata",
                Map.of("resourceVersion", pool.getMetadata().getResourceVersion(), "finalizers", finalizers)));
        return write(() -> once.call(api -> api.resource(pool).patch(PatchContext.of(PatchType.JSON_MERGE), patch)));
    }

    /** False if the pool has changed or gone meanwhile, which the next pass sees. */
    private static boolean write(Runnable request) {
        try {
            request.run();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    private String json(Object value) {
        return client.getKubernetesSerialization().asJson(value);
    }
}
