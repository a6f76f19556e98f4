package io.ringrift.operator.pool;

import io.ringrift.operator.observation.QueueLoad;
import io.ringrift.operator.pool.ScalePlan.Cause;
import io.ringrift.operator.pool.ScalePlan.Drain;
import io.ringrift.operator.pool.ScalePlan.Removal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides how many pods a pool gets, and which ones go. Pure. */
public final class Scaler {
    /** The status lists this many draining pods, and their deadlines must survive a restart of the operator. */
    static final int MOST_REPLACED_AT_ONCE = 100;

    private final PoolGoal goal;
    private final QueueLoad queue;
    private final ScalerMemory memory;
    private final Instant now;

    /** Empty of facts unless the queue was read. */
    private final QueueLoad.Read read;

    /** The pods that no step has taken yet, with the least useful first. */
    private final List<PoolPod> staying;

    private final List<Removal> remove = new ArrayList<>();
    private final List<Drain> draining = new ArrayList<>();

    private Scaler(PoolGoal goal, List<PoolPod> pods, QueueLoad queue, ScalerMemory memory, Instant now) {
        this.goal = goal;
        this.queue = queue;
        this.memory = memory;
        this.now = now;
        this.read = queue instanceof QueueLoad.Read known
                ? known
                : new QueueLoad.Read(QueueLoad.Demand.NONE, Map.of(), Map.of(), Set.of());
        this.staying = new ArrayList<>(pods.stream()
                .filter(pod -> !pod.isLeaving())
                .sorted(leastUsefulFirst())
                .toList());
    }

    public static ScalePlan plan(PoolGoal goal, List<PoolPod> pods, QueueLoad queue, ScalerMemory memory, Instant now) {
        return new Scaler(goal, pods, queue, memory, now).decide(pods);
    }

    private ScalePlan decide(List<PoolPod> pods) {
        int desired = desired();
        long places = pods.stream().filter(pod -> pod.takesPlace(now)).count();
        int create = (int)
                Math.max(0, Math.min(desired - staying.size(), goal.sizing().max() - places));
        boolean anyBusy = isRead() ? staying.stream().anyMatch(this::isBusy) : memory.anyBusy() && !staying.isEmpty();
        Map<String, Duration> spare = advance(memory.spare(), sparePods(desired));
        Map<String, Duration> starved =
                advance(memory.starved(), staying.stream().filter(this::isStarved));
        int readyInRoll = staying.stream().anyMatch(this::isOutdated) ? Math.max(memory.readyInRoll(), ready()) : 0;

        goal.closingSince().ifPresent(this::close);
        take(pod -> pod.state() == PoolPod.State.ENDED && (isOutdated(pod) || !now.isBefore(pod.until())))
                .forEach(pod -> remove.add(new Removal(pod.name(), Cause.ENDED, false)));
        removeAboveMaximum();
        if (isRead()) {
            take(pod -> spare.containsKey(pod.name())
                            && spare.get(pod.name()).compareTo(goal.sizing().idleFor()) >= 0)
                    .forEach(pod -> remove.add(new Removal(pod.name(), Cause.IDLE, true)));
        }
        if (!goal.paused()) {
            replaceOutdated(Math.min(readyInRoll, desired) / 2);
        }

        List<String> release = staying.stream()
                .map(PoolPod::name)
                .filter(read.cordons()::containsKey)
                .toList();
        Optional<ScalerMemory.Reading> reading = Optional.of(
                        new ScalerMemory.Reading(now, read.demand().finished()))
                .filter(any -> isRead());
        var next = new ScalerMemory(desired, anyBusy, drainingSince(), spare, starved, reading, readyInRoll);
        return new ScalePlan(create, List.copyOf(remove), List.copyOf(draining), release, next);
    }

    private int desired() {
        if (!isRead()) {
            return goal.sizing().bounded(memory.desired());
        }
        QueueLoad.Demand demand = read.demand();
        long needed = goal.sizing().podsFor(demand.claimable() + demand.held());
        if (demand.claimable() > 0) {
            // A cordoned or lost pod takes none of the waiting work, however much room it has.
            List<PoolPod> blocked = staying.stream()
                    .filter(pod -> isCordoned(pod) || pod.state() == PoolPod.State.LOST)
                    .toList();
            long heldThere = blocked.stream()
                    .filter(this::isBusy)
                    .mapToLong(pod -> read.held().get(pod.name()).count())
                    .sum();
            long others = goal.sizing().podsFor(demand.claimable() + Math.max(0, demand.held() - heldThere));
            needed = Math.max(needed, blocked.size() + others);
        }
        return goal.sizing().bounded(needed);
    }

    private Stream<PoolPod> sparePods(int desired) {
        // Items that start and finish between two readings show only in this count.
        boolean worked = memory.lastReading()
                .filter(last -> read.demand().finished() > last.finished())
                .isPresent();
        int needed = Math.max(desired, worked ? 1 : 0);
        return staying.stream().limit(Math.max(0, staying.size() - needed)).filter(pod -> !isBusy(pod));
    }

    /** Runs the clocks of these pods and drops all others. No clock runs while the queue cannot be read. */
    private Map<String, Duration> advance(Map<String, Duration> clocks, Stream<PoolPod> pods) {
        if (!isRead()) {
            return clocks;
        }
        Duration passed = memory.lastReading()
                .map(last -> Duration.between(last.time(), now))
                .filter(Duration::isPositive)
                .orElse(Duration.ZERO);
        return pods.map(PoolPod::name)
                .collect(Collectors.toMap(
                        name -> name,
                        name -> clocks.containsKey(name) ? clocks.get(name).plus(passed) : Duration.ZERO));
    }

    private void close(Instant since) {
        Optional<Instant> deadline = goal.finishWithin().map(since::plus);
        take(pod -> true).forEach(pod -> retire(pod, Cause.CLOSING, Optional.of(since), deadline));
    }

    /** Without a queue nothing confirms that a pod is idle. Then only a fixed size is enforced, if all pods were. */
    private void removeAboveMaximum() {
        boolean mayChoose =
                isRead() || (queue instanceof QueueLoad.Off && !goal.sizing().followsQueue());
        int excess = Math.max(0, staying.size() - goal.sizing().max());
        Set<PoolPod> chosen = Set.copyOf(staying.subList(0, excess));
        take(pod -> chosen.contains(pod) && (mayChoose || !pod.mayWork()))
                .forEach(pod -> retire(pod, Cause.ABOVE_MAXIMUM, Optional.empty(), Optional.empty()));
    }

    /** So many ready pods keep claiming. A template whose pods never become ready therefore stops the roll there. */
    private void replaceOutdated(int keepReady) {
        take(pod -> isOutdated(pod) && memory.drainingSince().containsKey(pod.name()))
                .forEach(pod -> replace(pod, memory.drainingSince().get(pod.name())));
        if (queue instanceof QueueLoad.Unreadable) {
            return;
        }
        int ready = ready();
        long replacing = drainingSince().size();
        for (PoolPod pod : List.copyOf(staying)) {
            boolean mayGo = replacing < MOST_REPLACED_AT_ONCE && (!pod.isReady() || ready > keepReady);
            if (mayGo && isOutdated(pod) && pod.state() != PoolPod.State.EXPECTED) {
                staying.remove(pod);
                replace(pod, now);
                ready -= pod.isReady() ? 1 : 0;
                replacing++;
            }
        }
    }

    private void replace(PoolPod pod, Instant since) {
        Instant deadline = since.plus(goal.finishWithin().orElse(Duration.ZERO));
        retire(pod, Cause.OUTDATED, Optional.of(since), Optional.of(deadline));
    }

    private void retire(PoolPod pod, Cause cause, Optional<Instant> since, Optional<Instant> deadline) {
        boolean overdue = deadline.filter(time -> !now.isBefore(time)).isPresent();
        boolean wasIdle = queue instanceof QueueLoad.Off && !memory.anyBusy();
        if (isRead() && !isBusy(pod)) {
            remove.add(new Removal(pod.name(), cause, true));
        } else if (overdue || wasIdle || !pod.mayWork()) {
            remove.add(new Removal(pod.name(), cause, false));
        } else {
            draining.add(new Drain(pod.name(), cause, since, deadline));
        }
    }

    /** A pod keeps its deadline until it is gone, because its eviction may be refused. */
    private Map<String, Instant> drainingSince() {
        return Stream.concat(
                        draining.stream()
                                .filter(drain -> drain.cause() == Cause.OUTDATED)
                                .map(Drain::pod),
                        remove.stream()
                                .filter(removal -> removal.cause() == Cause.OUTDATED)
                                .map(Removal::pod))
                .collect(Collectors.toMap(
                        pod -> pod, pod -> memory.drainingSince().getOrDefault(pod, now)));
    }

    /** Takes the matching pods out of those that stay. A pod that the watch has not shown yet cannot be evicted. */
    private List<PoolPod> take(Predicate<PoolPod> matches) {
        Predicate<PoolPod> goes = matches.and(pod -> pod.state() != PoolPod.State.EXPECTED);
        List<PoolPod> taken = staying.stream().filter(goes).toList();
        staying.removeIf(goes);
        return taken;
    }

    /** The order is stable from one decision to the next, so that the same pods stay spare or cordoned. */
    private Comparator<PoolPod> leastUsefulFirst() {
        return Comparator.comparing(this::isBusy)
                .thenComparing(pod -> !isCordoned(pod))
                .thenComparing(PoolPod::state)
                .thenComparing(
                        pod -> memory.spare().getOrDefault(pod.name(), Duration.ofSeconds(-1)),
                        Comparator.reverseOrder())
                .thenComparing(pod -> !isOutdated(pod))
                .thenComparing(PoolPod::created, Comparator.reverseOrder())
                .thenComparing(PoolPod::name);
    }

    private int ready() {
        return (int) staying.stream().filter(PoolPod::isReady).count();
    }

    private boolean isRead() {
        return queue instanceof QueueLoad.Read;
    }

    private boolean isBusy(PoolPod pod) {
        return read.held().containsKey(pod.name());
    }

    private boolean isCordoned(PoolPod pod) {
        return read.cordons().containsKey(pod.name()) || read.cordonedByOthers().contains(pod.name());
    }

    private boolean isOutdated(PoolPod pod) {
        return !pod.template().equals(goal.template());
    }

    private boolean isStarved(PoolPod pod) {
        return read.demand().claimable() > 0 && pod.isReady() && !isBusy(pod) && !isCordoned(pod);
    }
}
