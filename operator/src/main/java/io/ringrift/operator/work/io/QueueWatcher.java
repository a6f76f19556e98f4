package io.ringrift.operator.work.io;

import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.kube.LifecycleSource;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Polls the work queues that a roll, a scale-in or {@code spec.work} depends on, keeps their cordons, and wakes
 * the reconciler when something changes. No reconciliation waits for a queue. Thread-safe.
 */
public final class QueueWatcher extends LifecycleSource {
    private static final long RETRY_SECONDS = 1;

    /** With many clusters the period grows, but only so far that cordons are renewed in time. */
    private static final long POLLS_PER_SECOND = 10;

    private static final long LONGEST_PERIOD_SECONDS = 30;

    /** The cordons of an older observation may have expired. */
    private static final Duration OLDEST_USABLE = Duration.ofSeconds(45);

    /** A single failure is usually a change of leader. */
    private static final int FAILURES_UNTIL_UNREADABLE = 3;

    private final AgentSync agents;
    private final Supplier<NodeView> nodes;
    private final InstantSource clock;
    private final Map<ResourceID, Watch> watches = new HashMap<>();

    /** Why a queue is polled, which decides how often. */
    public enum Purpose {
        /** A pod is safe from a drain only once it has been seen busy. */
        HOLDING(1),
        /** A roll or a scale-in waits for the answers. */
        DRAINING(2),
        PROTECTING(5),
        /** Only to name the work of a pod that is evicted. This wakes nobody. */
        REPORTING(5);

        private final long periodSeconds;

        Purpose(long periodSeconds) {
            this.periodSeconds = periodSeconds;
        }
    }

    private static final class Watch {
        Map<String, String> cordons = Map.of();
        Purpose purpose;
        boolean needsNodes;

        /** It ends once its cordons are released. */
        boolean ending;

        QueueObservation latest = new QueueObservation.Pending();

        Instant readAt = Instant.MIN;
        Object announced = List.of();
        int failures;
        boolean polling;
        /** Numbers the scheduled poll, so that an earlier one can replace it. */
        long ticket;
    }

    public QueueWatcher(AgentSync agents, Supplier<NodeView> nodes, InstantSource clock) {
        super("work-queues");
        this.agents = agents;
        this.nodes = nodes;
        this.clock = clock;
    }

    /** What is known of the cluster's queue; pending unless it is being watched. */
    public synchronized QueueObservation latest(ResourceID cluster) {
        Watch watch = watches.get(cluster);
        boolean unknown =
                watch == null || watch.ending || (watch.latest instanceof QueueObservation.Read && isStale(watch));
        return unknown ? new QueueObservation.Pending() : watch.latest;
    }

    private boolean isStale(Watch watch) {
        return watch.readAt.isBefore(clock.instant().minus(OLDEST_USABLE));
    }

    /**
     * Polls the queue from now on, and keeps these cordons and no others of the operator's.
     *
     * @param cordons the uid of each pod to cordon, by its name
     * @param needsNodes whether a change of the nodes wakes the reconciler too
     */
    public synchronized void watch(
            ResourceID cluster, Map<String, String> cordons, Purpose purpose, boolean needsNodes) {
        Watch watch = watches.computeIfAbsent(cluster, any -> new Watch());
        boolean changed = watch.ending || purpose != watch.purpose || !cordons.equals(watch.cordons);
        watch.ending = false;
        watch.purpose = purpose;
        watch.needsNodes = needsNodes;
        if (changed) {
            want(cluster, watch, cordons);
        }
    }

    /** Releases the cordons and stops polling. Cordons that cannot be released expire. */
    public synchronized void stopWatching(ResourceID cluster) {
        Watch watch = watches.get(cluster);
        if (watch != null && !watch.ending) {
            watch.ending = true;
            watch.latest = new QueueObservation.Pending();
            want(cluster, watch, Map.of());
        }
    }

    @Override
    public synchronized void onResourceDeleted(RingRiftCluster resource) {
        watches.remove(ResourceID.fromResource(resource));
    }

    private void want(ResourceID cluster, Watch watch, Map<String, String> cordons) {
        watch.cordons = Map.copyOf(cordons);
        watch.latest = withoutReleased(watch.latest, watch);
        watch.announced = List.of();
        if (!watch.polling) {
            schedule(cluster, watch, 0);
        }
    }

    /** A pod whose cordon is being released may take work at any moment, so it must not count as drained again. */
    private static QueueObservation withoutReleased(QueueObservation queue, Watch watch) {
        return queue instanceof QueueObservation.Read read ? read.retaining(watch.cordons.values()) : queue;
    }

    private void schedule(ResourceID cluster, Watch watch, long seconds) {
        long ticket = ++watch.ticket;
        later(() -> poll(cluster, watch, ticket), seconds);
    }

    private synchronized void poll(ResourceID cluster, Watch watch, long ticket) {
        if (ticket != watch.ticket || !watch.equals(watches.get(cluster))) {
            return;
        }
        watch.polling = true;
        Map<String, String> cordons = watch.cordons;
        Instant began = clock.instant();
        agents.syncQueue(cluster, cordons, began)
                .exceptionally(failure -> new QueueObservation.Unreadable("no agent answers"))
                .thenAccept(queue -> later(() -> polled(cluster, watch, cordons, began, queue), 0));
    }

    private void polled(
            ResourceID cluster, Watch watch, Map<String, String> cordons, Instant began, QueueObservation queue) {
        if (note(cluster, watch, cordons, began, queue)) {
            getEventHandler().handleEvent(new Event(cluster));
        }
    }

    /** Stores the answer and schedules the next poll. Returns whether the reconciler has to hear of it. */
    private synchronized boolean note(
            ResourceID cluster, Watch watch, Map<String, String> cordons, Instant began, QueueObservation queue) {
        watch.polling = false;
        watch.failures = queue instanceof QueueObservation.Unreadable ? watch.failures + 1 : 0;
        boolean retry = watch.failures > 0 && watch.failures < FAILURES_UNTIL_UNREADABLE;
        boolean overtaken = !cordons.equals(watch.cordons);
        if (watch.ending && !retry && !overtaken) {
            watches.remove(cluster, watch);
            return false;
        }
        long period =
                Math.clamp(watches.size() / POLLS_PER_SECOND, watch.purpose.periodSeconds, LONGEST_PERIOD_SECONDS);
        schedule(cluster, watch, overtaken ? 0 : retry ? RETRY_SECONDS : period);
        if (retry || watch.ending) {
            return false;
        }
        boolean wasStale = watch.latest instanceof QueueObservation.Read && isStale(watch);

        watch.latest = withoutReleased(queue, watch);
        watch.readAt = began;
        if (watch.purpose == Purpose.REPORTING) {
            return false;
        }
        Object before = watch.announced;
        // No other event tells of a node that is cordoned.
        watch.announced = List.of(essence(watch, began), watch.needsNodes ? nodes.get() : NodeView.PENDING);
        return wasStale || !watch.announced.equals(before);
    }

    /** What decisions depend on. The items of pods that are not cordoned come and go all the time. */
    private static Object essence(Watch watch, Instant now) {
        if (!(watch.latest instanceof QueueObservation.Read read)) {
            return watch.latest;
        }
        Map<String, String> work = new HashMap<>();
        read.held()
                .forEach((node, held) ->
                        work.put(node, held.isLasting(now) + (watch.cordons.containsKey(node) ? held.describe() : "")));
        return List.of(
                work, read.cordonedByOthers(), read.prepared(), read.cordons().keySet());
    }
}
