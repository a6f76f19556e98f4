package io.ringrift.operator.disruption;

import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.observation.BrokenLinks;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.DeadNodes;
import io.ringrift.operator.podupdate.Majorities;
import io.ringrift.operator.podupdate.RollPace;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.RollViewBuilder;
import io.ringrift.operator.podupdate.Standings;
import io.ringrift.operator.podupdate.WorkGate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Pods with one worker each, their queue, and the operator's two planners, in steps of one second. As in the operator,
 * cordons are set and the queue is read only now and then, so the planners always see the past.
 */
final class SimulatedWorkers {
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final int SECONDS_TO_END = 3;
    private static final int SECONDS_TO_START = 4;
    private static final int POLL_SECONDS = 2;

    /** The next item for a pod that claims, as its duration in seconds; zero if there is none. */
    ToIntFunction<String> backlog = pod -> 0;

    int replicas;
    Optional<Duration> finishWithin = Optional.of(Duration.ofHours(2));
    Optional<String> held = Optional.empty();
    boolean paused;
    Optional<String> unreadable = Optional.empty();
    boolean raft = true;
    boolean durable = true;
    boolean stalled;
    boolean brokenTemplate;
    boolean operatorRuns = true;

    /** The pods whose node is unschedulable. Their successors run on other nodes. */
    final Map<String, NodeState> toVacate = new HashMap<>();

    boolean holdDrains;
    final Set<String> cordonedByUser = new HashSet<>();
    final List<String> evicted = new ArrayList<>();
    final List<String> interrupted = new ArrayList<>();
    final List<Transition> events = new ArrayList<>();

    Instant now = START;
    WorkStatus status;
    DrainPlan plan = DrainPlan.NONE;
    RollStep step = new RollStep.Done();

    private final Map<String, Worker> pods = new HashMap<>();
    private final Set<String> voters;
    private Map<String, String> cordons = Map.of();
    private Instant cordonsEnd = START;
    private QueueObservation seen = new QueueObservation.Pending();
    private DrainHold hold = DrainHold.NONE;
    private int template;
    private int serial;

    private final class Worker {
        final String name;
        final String uid = "uid-" + serial++;
        final int madeFrom = template;
        Optional<Instant> readyAt = Optional.empty();
        Optional<Instant> endsAt = Optional.empty();
        Optional<HeldWork> work = Optional.empty();
        Instant workEnds = START;

        Worker(String name) {
            this.name = name;
        }

        boolean isReady() {
            return endsAt.isEmpty()
                    && readyAt.filter(time -> !time.isAfter(now)).isPresent();
        }

        boolean claims() {
            return isReady() && !cordons.containsKey(name) && !cordonedByUser.contains(name);
        }

        RollPod asSeen() {
            boolean ready = isReady();
            return new RollPod(
                    name,
                    uid,
                    madeFrom != template,
                    endsAt.isPresent(),
                    readyAt.filter(any -> ready),
                    ready,
                    ready,
                    true,
                    false);
        }
    }

    /** The lowest ordinals vote, and w-0 leads. */
    SimulatedWorkers(int replicas) {
        this.replicas = replicas;
        this.status = new WorkStatus(replicas, List.of());
        this.voters = Set.copyOf(names(replicas < 3 ? 1 : 3));
        for (String name : names(replicas)) {
            pods.put(name, new Worker(name));
            pods.get(name).readyAt = Optional.of(Instant.EPOCH);
        }
    }

    void editTemplate() {
        template++;
    }

    void revertTemplate() {
        template--;
    }

    void restartOperator() {
        seen = new QueueObservation.Pending();
        plan = DrainPlan.NONE;
    }

    void give(String pod, String item, int seconds) {
        pods.get(pod).work = Optional.of(new HeldWork(1, item, now));
        pods.get(pod).workEnds = now.plusSeconds(seconds);
    }

    /** The pod's job goes on. */
    void crashAgent(String pod) {
        pods.get(pod).readyAt = Optional.empty();
    }

    void crash(String pod) {
        crashAgent(pod);
        pods.get(pod).work = Optional.empty();
    }

    Set<String> cordoned() {
        return cordons.keySet();
    }

    Set<String> pods() {
        return pods.keySet();
    }

    long claiming() {
        return pods.values().stream().filter(Worker::claims).count();
    }

    boolean isDone() {
        return pods.size() == replicas
                && pods.values().stream().allMatch(pod -> pod.madeFrom == template && pod.isReady());
    }

    void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            tick();
        }
    }

    void tick() {
        now = now.plusSeconds(1);
        runPods();
        if (!operatorRuns) {
            cordons = now.isBefore(cordonsEnd) ? cordons : Map.of();
            return;
        }
        reconcile();
        if (now.getEpochSecond() % POLL_SECONDS == 0) {
            poll();
        }
    }

    private void runPods() {
        pods.values()
                .removeIf(pod -> pod.endsAt.filter(time -> !time.isAfter(now)).isPresent());
        List<String> members = members();
        for (String name : members) {
            if (!pods.containsKey(name)) {
                pods.put(name, new Worker(name));
                pods.get(name).readyAt =
                        Optional.of(now.plusSeconds(SECONDS_TO_START)).filter(any -> !brokenTemplate);
            }
        }
        for (Worker pod : new TreeMap<>(pods).values()) {
            pod.work = pod.work.filter(any -> pod.workEnds.isAfter(now));
            if (!members.contains(pod.name) && pod.endsAt.isEmpty()) {
                end(pod);
            }
            int seconds = pod.work.isEmpty() && pod.claims() ? backlog.applyAsInt(pod.name) : 0;
            if (seconds > 0) {
                give(pod.name, "item-" + serial++, seconds);
            }
        }
    }

    private void end(Worker pod) {
        toVacate.remove(pod.name);
        pod.work.ifPresent(work -> interrupted.add(work.oldest()));
        pod.work = Optional.empty();
        pod.endsAt = Optional.of(now.plusSeconds(SECONDS_TO_END));
    }

    private void poll() {
        if (!plan.watch() && !holdDrains) {
            cordons = Map.of();
            seen = new QueueObservation.Pending();
            return;
        }
        if (unreadable.isPresent()) {
            seen = new QueueObservation.Unreadable(unreadable.get());
            return;
        }
        cordons = plan.cordons();
        cordonsEnd = now.plusSeconds(120);
        Map<String, HeldWork> work = new HashMap<>();
        pods.forEach((name, pod) -> pod.work.ifPresent(item -> work.put(name, item)));
        Map<String, Duration> own = new HashMap<>();
        cordons.keySet().forEach(name -> own.put(name, Duration.ofMinutes(2)));
        seen = new QueueObservation.Read(
                Demand.NONE,
                work,
                own,
                cordonedByUser,
                Set.copyOf(plan.cordons().values()));
    }

    private void reconcile() {
        RollView roll = view();
        Set<String> uids = pods.values().stream().map(pod -> pod.uid).collect(Collectors.toSet());
        var view = new DrainView(roll, replicas, uids, finishWithin, seen, status, stalled, Map.copyOf(toVacate), now);
        if (holdDrains) {
            BudgetPlan.hold(view, pod -> toVacate.get(pod) != NodeState.TERMINATING)
                    .ifPresent(known -> hold = known);
        }
        plan = DrainPlanner.plan(view);
        status = plan.status().orElse(new WorkStatus(null, null));
        if (seen instanceof QueueObservation.Read read) {
            seen = read.retaining(plan.cordons().values());
        }
        events.addAll(plan.events());
        step = RollPlanner.next(roll.withWork(plan.gate()), now);
        if (step instanceof RollStep.Evict evict) {
            for (RollPod pod : evict.pods()) {
                if (evict(pod.name())) {
                    plan.gate().of(pod.name()).interruption().ifPresent(events::add);
                }
            }
        }
        plan.vacate().forEach(pod -> evict(pod.name()));
    }

    /** Evicts as the API server does, under the cluster's budget if drains are held. */
    boolean evict(String name) {
        Worker pod = pods.get(name);
        if (pod == null || pod.endsAt.isPresent() || (holdDrains && isKept(name))) {
            return false;
        }
        evicted.add(name);
        end(pod);
        return true;
    }

    private boolean isKept(String name) {
        Set<String> absent = voters.stream().filter(voter -> !isReady(voter)).collect(Collectors.toSet());
        if (hold.busy().isEmpty()) {
            return voters.contains(name) && isReady(name) && !absent.isEmpty();
        }
        return hold.kept(new Electorate(List.copyOf(voters), absent, Set.of(), List.of(), true, false, false))
                .contains(name);
    }

    long readyVoters() {
        return voters.stream().filter(this::isReady).count();
    }

    private boolean isReady(String name) {
        return pods.containsKey(name) && pods.get(name).isReady();
    }

    /** Every voter that runs has caught up, and the leader was asked to hand over long ago. */
    private RollView view() {
        List<String> members = members();
        Map<String, RollPod> ofMembers = new HashMap<>();
        members.stream()
                .filter(pods::containsKey)
                .forEach(name -> ofMembers.put(name, pods.get(name).asSeen()));
        Map<String, Long> applied = voters.stream().collect(Collectors.toMap(voter -> voter, voter -> 1L));
        return RollViewBuilder.builder()
                .kept(Map.of())
                .majorities(Majorities.ELECTORS_ONLY)
                .pace(RollPace.DEFAULT)
                .members(members)
                .pods(ofMembers)
                .electors(voters)
                .raft(raft)
                .durable(durable)
                .led(true)
                .leader(Optional.of("w-0"))
                .broken(BrokenLinks.NONE)
                .standings(Optional.of(new Standings(OptionalLong.of(1), applied, voters)))
                .handOverAsked(Optional.of(Instant.EPOCH))
                .held(held)
                .paused(paused)
                .templateKnown(true)
                .stranded(Set.of())
                .dead(DeadNodes.NONE)
                .misplaced(Optional.empty())
                .work(WorkGate.OPEN)
                .foreign(Set.of())
                .build();
    }

    private List<String> members() {
        return names(Math.max(replicas, Objects.requireNonNullElse(status.members(), 0)));
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(ordinal -> "w-" + ordinal).toList();
    }
}
