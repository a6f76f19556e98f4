package io.ringrift.operator.status.io;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * Keeps the statuses that an older CRD cannot store whole. The operator works with these, so it neither decides nor writes
 * the missing fields again and again. Thread-safe.
 */
public final class OutdatedCrd {

    /** The operator may not read CRDs, so only a request shows that one was upgraded. */
    public static final Duration TRY_AGAIN = Duration.ofMinutes(1);

    private static final int MAX_CLUSTERS = 2_000;

    private final InstantSource clock;
    private final LinkedHashMap<String, Pruned> byUid = new LinkedHashMap<>();

    private record Pruned(RingRiftClusterStatus whole, RingRiftClusterStatus stored, Instant tried) {}

    OutdatedCrd(InstantSource clock) {
        this.clock = clock;
    }

    public static String warning(Class<? extends HasMetadata> kind) {
        String name = HasMetadata.getFullResourceName(kind);
        return "The CRD " + name
                + " is older than the operator, and cannot store the whole status. Apply the one of the"
                + " operator's version: kubectl apply --server-side --force-conflicts -f crds/" + name + ".yaml";
    }

    synchronized void remember(RingRiftCluster stored, RingRiftClusterStatus whole) {
        byUid.putLast(stored.getMetadata().getUid(), new Pruned(whole, stored.knownStatus(), clock.instant()));
        if (byUid.size() > MAX_CLUSTERS) {
            byUid.pollFirstEntry();
        }
    }

    /** A later status has fitted, which does not show that all will. */
    synchronized void superseded(RingRiftCluster cluster) {
        byUid.computeIfPresent(
                cluster.getMetadata().getUid(), (uid, last) -> new Pruned(last.whole(), null, last.tried()));
    }

    synchronized boolean affects(RingRiftCluster cluster) {
        return byUid.containsKey(cluster.getMetadata().getUid());
    }

    synchronized void forget(RingRiftCluster cluster) {
        byUid.remove(cluster.getMetadata().getUid());
    }

    /** Returns the resource with its whole status, unless somebody else has written another since. */
    synchronized RingRiftCluster completed(RingRiftCluster stored) {
        Pruned last = byUid.get(stored.getMetadata().getUid());
        if (last == null || !stored.knownStatus().equals(last.stored())) {
            return stored;
        }
        RingRiftCluster copy = stored.withSpec(stored.getSpec());
        copy.setStatus(last.whole());
        return copy;
    }

    /** Returns the last status that did not fit, if it is time to try it again. */
    synchronized Optional<RingRiftClusterStatus> nextTrial(RingRiftCluster cluster) {
        String uid = cluster.getMetadata().getUid();
        Pruned last = byUid.get(uid);
        if (last == null || clock.instant().isBefore(last.tried().plus(TRY_AGAIN))) {
            return Optional.empty();
        }
        byUid.put(uid, new Pruned(last.whole(), last.stored(), clock.instant()));
        return Optional.of(last.whole());
    }
}
