package io.ringrift.operator.pool;

import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.ScalePlan.Cause;
import io.ringrift.operator.pool.ScalePlan.Drain;
import io.ringrift.operator.pool.ScalePlan.Removal;
import io.ringrift.operator.work.JobHold;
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

    /** A pod that has ended is replaced only at this age, so that pods which end at once cause no fast loop. */
    private static final Duration SHORTEST_LIFE = Duration.ofSeconds(5);

    /** That age doubles so many times while kubelets keep rejecting the pods. */
    private static final int MOST_DOUBLINGS = 5;

    private final PoolGoal goal;
    private final QueueObservation queue;
    private final ScalerMemory memory;
    private final Instant now;

    /** Empty of facts unless the queue was read. */
    private final QueueObservation.Read read;

    /** The pods that no step has taken yet, with the least useful first. */
    private final List<PoolPod> staying;

    private final List<Removal> remove = new ArrayList<>();
    private final List<Drain> draining = new ArrayList<>();

    private Scaler(PoolGoal goal, List<PoolPod> pods, QueueObservation queue, ScalerMemory memory, Instant now) {
        this.goal = goal;
        this.queue = queue;
        this.memory = memory;
        this.now = now;
        this.read = queue instanceof QueueObservation.Read known
                ? known
                : new QueueObservation.Read(Demand.NONE, Map.of(), Map.of(), Set.of());
        this.staying = new ArrayList<>(
                pods.stream().filter(PoolPod::counts).sorted(leastUsefulFirst()).toList());
    }

    public static ScalePlan plan(
            PoolGoal goal, List<PoolPod> pods, QueueObservation queue, ScalerMemory memory, Instant now) {
        return new Scaler(goal, pods, queue, memory, now).decide(pods);
    }

    private ScalePlan decide(List<PoolPod> pods) {
        int desired = desired(pods);
        long places = pods.stream().filter(pod -> pod.takesPlace(now)).count();
        int create = (int)
                Math.max(0, Math.min(desired - staying.size(), goal.sizing().max() - places));
        boolean anyBusy = (isRead() || isSuspended())
                ? staying.stream().anyMatch(this::isBusy)
                : memory.anyBusy() && !staying.isEmpty();
        boolean othersBusy =
                read.demand().held() > pods.stream().mapToLong(this::heldCount).sum();
        Map<String, Duration> spare = advance(memory.spare(), sparePods(desired, othersBusy));
        Map<String, Duration> starved =
                advance(memory.starved(), staying.stream().filter(this::isStarved));
        int readyInRoll = staying.stream().anyMatch(this::isOutdated) ? Math.max(memory.readyInRoll(), ready()) : 0;

        Set<String> worked = staying.stream()
                .filter(pod -> isBusy(pod) || memory.worked().contains(pod.name()))
                .map(PoolPod::name)
                .collect(Collectors.toUnmodifiableSet());

        pods.stream()
                .filter(pod -> pod.lost() && !pod.isLeaving())
                .forEach(pod -> remove.add(new Removal(pod.name(), Cause.LOST, false)));
        // The warning that a job gets on a terminating node waits for nothing.
        take(pod -> goal.toVacate().get(pod.name()) == NodeState.TERMINATING)
                .forEach(pod -> remove.add(new Removal(pod.name(), Cause.NODE_DRAIN, false)));
        goal.closingSince().ifPresent(this::close);
        int rejections = removeEnded();
        take(pod -> goal.toVacate().containsKey(pod.name())).forEach(this::vacate);
        // A new pod starts sooner than the kubelet restarts this one. If it never gets to work, a third would not help.
        take(pod -> pod.details().crashLooping() && worked.contains(pod.name()) && isRead() && !isBusy(pod))
                .forEach(pod -> remove.add(new Removal(pod.name(), Cause.CRASHING, true)));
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
                        new ScalerMemory.Reading(now, read.demand().finished(), othersBusy))
                .filter(any -> isRead());
        var next = new ScalerMemory(
                desired, anyBusy, drainingSince(), spare, starved, reading, readyInRoll, worked, rejections);
        return new ScalePlan(create, List.copyOf(remove), List.copyOf(draining), release, next);
    }

    private int desired(List<PoolPod> pods) {
        Sizing sizing = goal.sizing();
        if (!isRead()) {
            return sizing.bounded(memory.desired());
        }
        long items = read.demand().claimable() + sizing.heldBy(pods.stream(), queue);
        long needed = sizing.podsFor(items);
        if (read.demand().claimable() > 0) {
            // A cordoned or unreachable pod takes none of the waiting work, however much room it has.
            List<PoolPod> blocked = staying.stream()
                    .filter(pod -> isCordoned(pod) || pod.state() == PoolPod.State.UNREACHABLE)
                    .toList();
            needed = Math.max(needed, blocked.size() + sizing.podsFor(items - sizing.heldBy(blocked.stream(), queue)));
        }
        return sizing.bounded(needed);
    }

    private Stream<PoolPod> sparePods(int desired, boolean othersBusy) {
        // Items that start and finish between two readings show only in this count, which all workers add to.
        boolean worked = memory.lastReading()
                .filter(last -> read.demand().finished() > last.finished() && !last.othersBusy() && !othersBusy)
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

    /** Returns how often in a row pods have ended before they ran. */
    private int removeEnded() {
        boolean allReady = !staying.isEmpty() && staying.stream().allMatch(PoolPod::isReady);
        List<PoolPod> ended = take(pod -> pod.state() == PoolPod.State.ENDED && (isOutdated(pod) || isOldEnough(pod)));
        ended.forEach(pod -> remove.add(new Removal(pod.name(), Cause.ENDED, false)));
        boolean rejected = ended.stream().anyMatch(pod -> !pod.details().ran());
        return allReady ? 0 : Math.min(MOST_DOUBLINGS, memory.rejections() + (rejected ? 1 : 0));
    }

    private boolean isOldEnough(PoolPod ended) {
        int doublings = ended.details().ran() ? 0 : memory.rejections();
        return !now.isBefore(ended.created().plus(SHORTEST_LIFE.multipliedBy(1L << doublings)));
    }

    private void vacate(PoolPod pod) {
        Instant since = memory.drainingSince().getOrDefault(pod.name(), now);
        retire(pod, Cause.NODE_DRAIN, Optional.of(since), goal.finishWithin().map(since::plus));
    }

    private void close(Instant since) {
        Optional<Instant> deadline = goal.finishWithin().map(since::plus);
        take(pod -> true).forEach(pod -> retire(pod, Cause.CLOSING, Optional.of(since), deadline));
    }

    /** Without a queue nothing confirms that a pod is idle. Then only a fixed size is enforced, if all pods were. */
    private void removeAboveMaximum() {
        boolean mayChoose = isRead()
                || isSuspended()
                || (queue instanceof QueueObservation.Off && !goal.sizing().followsQueue());
        int excess = Math.max(0, staying.size() - goal.sizing().max());
        Set<PoolPod> chosen = Set.copyOf(staying.subList(0, excess));
        take(pod -> chosen.contains(pod) && (mayChoose || !pod.mayWork()))
                .forEach(pod -> retire(pod, Cause.ABOVE_MAXIMUM, Optional.empty(), Optional.empty()));
    }

    /** So many ready pods keep claiming. A template whose pods never become ready therefore stops the roll there. */
    private void replaceOutdated(int keepReady) {
        take(pod -> isOutdated(pod) && memory.drainingSince().containsKey(pod.name()))
                .forEach(pod -> replace(pod, memory.drainingSince().get(pod.name())));
        if (queue instanceof QueueObservation.Unreadable) {
            return;
        }
        int ready = ready();
        long replacing = drainingSince().size();
        for (PoolPod pod : List.copyOf(staying)) {
            boolean mayGo = replacing < MOST_REPLACED_AT_ONCE && (!pod.isReady() || ready > keepReady);
            if (mayGo && isOutdated(pod) && isRemovable(pod)) {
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

        boolean wasIdle = isSuspended() ? !isBusy(pod) : queue instanceof QueueObservation.Off && !memory.anyBusy();
        if (isRead() && !isBusy(pod)) {
            remove.add(new Removal(pod.name(), cause, true));
        } else if (!new JobHold(pod.mayWork() && !wasIdle, deadline).keepsPod(now)) {
            remove.add(new Removal(pod.name(), cause, false));
        } else {
            draining.add(new Drain(pod.name(), cause, since, deadline));
        }
    }

    /** A pod keeps its deadline until it is gone, because its eviction may be refused. */
    private Map<String, Instant> drainingSince() {
        return Stream.concat(
                        draining.stream()
                                .filter(drain -> hasOwnDeadline(drain.cause()))
                                .map(Drain::pod),
                        remove.stream()
                                .filter(removal -> hasOwnDeadline(removal.cause()))
                                .map(Removal::pod))
                .collect(Collectors.toMap(
                        pod -> pod, pod -> memory.drainingSince().getOrDefault(pod, now)));
    }

    static boolean hasOwnDeadline(Cause cause) {
        return cause == Cause.OUTDATED || cause == Cause.NODE_DRAIN;
    }

    /** A pod that the watch has not shown yet cannot be removed, and a restore would be lost with its pod. */
    private boolean isRemovable(PoolPod pod) {
        boolean restoring = pod.details().restoring()
                && pod.mayWork()
                && goal.closingSince().isEmpty();
        return pod.state() != PoolPod.State.EXPECTED && !restoring;
    }

    /** Takes the matching pods out of those that stay. */
    private List<PoolPod> take(Predicate<PoolPod> matches) {
        Predicate<PoolPod> goes = matches.and(this::isRemovable);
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
        return queue instanceof QueueObservation.Read;
    }

    private boolean isSuspended() {
        return queue instanceof QueueObservation.Suspended;
    }

    private boolean isBusy(PoolPod pod) {
        return (isRead() || isSuspended()) && queue.mayBeBusy(pod.name());
    }

    private boolean isCordoned(PoolPod pod) {
        return read.cordons().containsKey(pod.name()) || read.cordonedByOthers().contains(pod.name());
    }

    private boolean isOutdated(PoolPod pod) {
        return !pod.template().equals(goal.template());
    }

    private int heldCount(PoolPod pod) {
        return queue.heldBy(pod.name()).map(HeldWork::count).orElse(0);
    }

    /** A pod that runs short items has room in many readings, but it claims all the time. */
    private boolean isStarved(PoolPod pod) {
        boolean hasRoom = queue.heldBy(pod.name())
                .map(work -> work.count() < goal.sizing().workPerPod() && work.isLasting(now))
                .orElse(true);
        return read.demand().claimable() > 0 && pod.isReady() && hasRoom && !isCordoned(pod);
    }
}
