package io.ringrift.agent.gateway.queue;

import io.micrometer.core.instrument.Tags;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.telemetry.Metrics;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The metrics of the queue by work type, as applied at this voter. */
public final class WorkMetrics {
    /** Users name the types, so the number of series has to be bounded here. */
    static final int MAX_TYPES = 100;

    static final String OTHER = "(other)";
    private static final TypeCounts NO_WORK =
            new TypeCounts(TypeRule.none(OTHER), Collections.nCopies(WorkItem.Status.values().length, 0L), 0, 0);

    private static final Map<String, ToLongFunction<TypeCounts>> STATUSES = Map.of(
            "claimable", TypeCounts::claimable,
            "not_yet", TypeCounts::notYet,
            "claimed", type -> type.count(WorkItem.Status.CLAIMED),
            "running", type -> type.count(WorkItem.Status.RUNNING),
            "completed", type -> type.count(WorkItem.Status.COMPLETED),
            "failed", type -> type.count(WorkItem.Status.FAILED),
            "cancelled", type -> type.count(WorkItem.Status.CANCELLED));

    private WorkMetrics() {}

    public static void register(Metrics metrics, StateLog log) {
        metrics.gauges(
                "ringrift_work_items", "Work items by type and status, as applied here.", () -> items(types(log)));
        metrics.gauges(
                "ringrift_work_oldest_seconds",
                "The longest time that a claimable item of the type has been pending.",
                () -> oldest(types(log)));
        metrics.gauges(
                "ringrift_work_waiting_for_room",
                "Pending items that do not start, because uncollected results or inputs fill their room.",
                () -> waiting(read(log, state -> state.work().types.waitingForRoom(), List.of())));
        metrics.gauge(
                "ringrift_state_finished_bytes",
                "What finished work takes on this voter's disk.",
                () -> read(log, state -> state.finished().bytes(), 0L));
        metrics.gauge(
                "ringrift_state_finished_limit_bytes",
                "What finished work may take.",
                () -> read(log, state -> state.finishedLimit().bytes(), 0L));
        metrics.gauge(
                "ringrift_work_cordoned_nodes",
                "Nodes that get no new work.",
                () -> read(log, state -> state.work().cordons.nodes().size(), 0));
        long started = System.nanoTime();
        WorkCounters counters = new WorkCounters(() -> Duration.ofNanos(System.nanoTime() - started));
        log.observeWork(counters);
        metrics.collector(() -> counters.collect(
                types(log).stream().limit(MAX_TYPES).map(TypeCounts::type).toList()));
    }

    static Map<Tags, Double> items(List<TypeCounts> types) {
        Map<Tags, Double> series = new HashMap<>();
        forEach(
                types,
                (label, type) -> STATUSES.forEach((status, count) ->
                        series.merge(label.and("status", status), (double) count.applyAsLong(type), Double::sum)));
        return series;
    }

    static Map<Tags, Double> oldest(List<TypeCounts> types) {
        Map<Tags, Double> series = new HashMap<>();
        forEach(types, (label, type) -> series.merge(label, type.oldestMillis() / 1000.0, Math::max));
        return series;
    }

    private static Map<Tags, Double> waiting(List<RoomCommands.WaitingType> types) {
        Map<Tags, Double> series = new HashMap<>(Map.of(Tags.of("type", OTHER), 0.0));
        for (int i = 0; i < types.size(); i++) {
            series.merge(
                    Tags.of("type", i < MAX_TYPES ? types.get(i).type() : OTHER),
                    (double) types.get(i).items(),
                    Double::sum);
        }
        return series;
    }

    private static void forEach(List<TypeCounts> types, BiConsumer<Tags, TypeCounts> action) {
        // With this series always there, a sum over an empty queue is 0 instead of absent.
        action.accept(Tags.of("type", OTHER), NO_WORK);
        for (int i = 0; i < types.size(); i++) {
            action.accept(Tags.of("type", i < MAX_TYPES ? types.get(i).type() : OTHER), types.get(i));
        }
    }

    private static List<TypeCounts> types(StateLog log) {
        // Only a leader has a running clock for the state; a follower counts up to the last entry.
        return read(
                log, state -> state.work().types.all(log.mayAct() ? log.nowMillis() : state.nowMillis()), List.of());
    }

    private static <T> T read(StateLog log, Function<ReplicatedState, T> how, T withoutPeer) {
        try {
            return log.readLocal(how);
        } catch (StateLogException noPeerHere) {
            return withoutPeer;
        }
    }
}
