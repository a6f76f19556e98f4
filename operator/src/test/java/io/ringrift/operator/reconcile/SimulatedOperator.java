package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.budget.OtherBudgets;
import io.ringrift.operator.drill.ProbeResults;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.io.PodRolls;
import io.ringrift.operator.rollout.QueryResults;
import io.ringrift.operator.rollout.Setting;
import io.ringrift.operator.status.Facts;
import io.ringrift.operator.status.QueueConditions;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.Transitions;
import io.ringrift.operator.suspension.AgentUpdate;
import io.ringrift.operator.suspension.SuspendedQueue;
import io.ringrift.operator.suspension.SuspensionMessages;
import io.ringrift.operator.work.DrainPlan;
import io.ringrift.operator.work.DrainPlanner;
import io.ringrift.operator.work.DrainView;
import io.ringrift.operator.work.HoldPlanner;
import io.ringrift.operator.workload.DesiredStatefulSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The operator's pure planners, wired as in the reconciler. It fails if a pod goes before the deadline of its job. */
final class SimulatedOperator {
    final RingRiftCluster cluster;
    final SimulatedCluster world;
    final List<String> events = new ArrayList<>();

    /** The members whose node is being drained. Such a pod's successor runs elsewhere. */
    final Set<String> drained = new TreeSet<>();

    Map<String, String> cordons = Map.of();
    private Optional<PodDisruptionBudget> budget = Optional.empty();
    private boolean asked = true;
    private boolean watching;

    SimulatedOperator(String spec) {
        cluster = Clusters.cluster(spec);
        cluster.getMetadata().setGeneration(1L);
        world = new SimulatedCluster(cluster.getSpec().storage() != null);
    }

    void edit(String spec) {
        cluster.setSpec(Clusters.cluster(spec).getSpec());
        cluster.getMetadata().setGeneration(cluster.getMetadata().getGeneration() + 1);
    }

    /** Only the stored status outlives an operator. */
    void restart() {
        cluster.setStatus(Serialization.unmarshal(Serialization.asJson(status()), RingRiftClusterStatus.class));
        asked = false;
        watching = false;
    }

    RingRiftClusterStatus status() {
        return cluster.knownStatus();
    }

    Condition condition(String type) {
        return status().conditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst()
                .orElseGet(Condition::new);
    }

    boolean isSettled() {
        return cluster.getSpec().stage().equals(status().stage())
                && cluster.getMetadata().getGeneration().equals(status().observedGeneration())
                && "Settled".equals(condition("Progressing").getReason())
                && world.alive().size() == cluster.getSpec().replicas()
                && drained.isEmpty();
    }

    void until(BooleanSupplier done) {
        for (int step = 0; step == 0 || !done.getAsBoolean(); step++) {
            assertThat(step)
                    .as(() -> "it never happened: " + Serialization.asYaml(status()))
                    .isLessThan(400);
            step();
        }
    }

    void steps(int count) {
        IntStream.range(0, count).forEach(any -> step());
    }

    void step() {
        world.pass();
        Observation observed = observe();
        Plan plan = Plan.decide(observed);
        record(plan.status());
        ClusterModel model = observed.model();
        configureAgents(model, plan);
        if (asked) {
            updateBudget(model, plan);
        }
        applyWorkload(model);
        if (asked) {
            report(observed, plan, roll(observed, plan));
        }
        asked = true;
    }

    /** Evicts as the API server does, and returns whether the budget has allowed it. */
    boolean evict(String member) {
        Pod pod = world.pods.get(member);
        boolean refused = budget.filter(known -> OtherBudgets.selects(known, pod))
                .filter(known -> world.alive().stream()
                                .filter(other -> OtherBudgets.selects(known, world.pods.get(other)))
                                .count()
                        <= known.getSpec().getMinAvailable().getIntVal())
                .isPresent();
        if (!refused) {
            remove(member);
        }
        return !refused;
    }

    private void remove(String member) {
        if (world.jobs.containsKey(member)
                && cluster.getSpec().knownWork().patience().isPresent()) {
            assertThat(deadlines().get(member))
                    .as(() -> "the deadline of " + member + ", which goes with a job at " + world.now + "\n"
                            + Serialization.asYaml(
                                    status().withHistory(List.of()).withConditions(List.of())))
                    .isBeforeOrEqualTo(world.now);
        }
        drained.remove(member);
        world.delete(member);
    }

    Map<String, Instant> deadlines() {
        return Stream.ofNullable(status().work())
                .flatMap(work -> work.draining().stream())
                .filter(pod -> pod.deadline() != null && world.isAlive(pod.pod()))
                .collect(Collectors.toMap(DrainingPod::pod, pod -> Instant.parse(pod.deadline())));
    }

    private Observation observe() {
        ClusterModel model = ClusterModel.of(cluster, Clusters.IMAGE).with(world.workload);
        Map<String, PodObservation> pods = new HashMap<>();
        Map<String, AgentReply> replies = new HashMap<>();
        model.members().stream().filter(world.pods::containsKey).forEach(member -> {
            pods.put(member, PodObservation.of(world.pods.get(member)));
            world.report(member)
                    .filter(any -> asked)
                    .ifPresent(report -> replies.put(member, new AgentReply.Reported(report)));
        });
        return new Observation(
                cluster,
                Optional.empty(),
                Clusters.IMAGE,
                model,
                List.copyOf(world.pods.values()),
                new ClusterObservation(model.members(), pods, replies),
                asked,
                Optional.empty(),
                0,
                Optional.empty(),
                QueryResults.NONE,
                ProbeResults.NONE,
                asked ? world.suspendedWork() : List.of(),
                Map::of,
                world.now);
    }

    private void record(RingRiftClusterStatus next) {
        Transitions.between(status(), next).stream().map(Transition::reason).forEach(events::add);
        cluster.setStatus(next);
    }

    private void configureAgents(ClusterModel model, Plan plan) {
        List<Modes> ladder = IntStream.rangeClosed(0, Modes.LAST_STAGE)
                .mapToObj(model.spec()::modesAt)
                .toList();
        for (String member : world.alive()) {
            Setting setting = plan.assignment().settingOf(member);
            world.configure(
                    member,
                    new SimulatedCluster.Running(
                            plan.assignment().generationOf(member), setting.modes(ladder), setting.voters()));
        }
    }

    private void updateBudget(ClusterModel model, Plan plan) {
        DrainView view = view(model, plan.pods());
        Optional<DrainHold> hold = model.spec().knownWork().holdsDrains()
                ? HoldPlanner.plan(view, member -> true)
                : Optional.of(HoldPlanner.copiesOnly(view));
        hold.ifPresent(known -> budget = known.budget(model, plan.electorate().orElseThrow()));
    }

    private void applyWorkload(ClusterModel model) {
        StatefulSet workload = DesiredStatefulSet.of(model);
        workload.getMetadata().setGeneration(1L);
        workload.setStatus(
                new StatefulSetStatusBuilder().withObservedGeneration(1L).build());
        world.workload = Optional.of(workload);
        world.alive().stream()
                .filter(member -> !model.members().contains(member))
                .forEach(this::remove);
    }

    private DrainView view(ClusterModel model, RollView roll) {
        Map<String, Instant> created = new HashMap<>();
        world.pods.forEach(
                (name, pod) -> created.put(name, PodObservation.of(pod).created()));
        return new DrainView(
                roll,
                model.spec().replicas(),
                world.pods.values().stream()
                        .map(pod -> pod.getMetadata().getUid())
                        .collect(Collectors.toSet()),
                model.spec().knownWork().patience(),
                SuspendedQueue.orElse(
                        status(), created, () -> watching ? world.queue(cordons) : new QueueObservation.Pending()),
                Objects.requireNonNullElse(status().work(), new WorkStatus(null, null)),
                false,
                drained.stream().collect(Collectors.toMap(member -> member, member -> NodeState.DRAINING)),
                world.now);
    }

    private RollProgress roll(Observation observed, Plan plan) {
        ClusterModel model = observed.model();
        RollView view = PodRolls.view(model, world.workload, observed.pods(), observed.seen(), plan.decision())
                .withKept(plan.pods().kept());
        DrainPlan drains = DrainPlanner.plan(view(model, view));
        watching = status().suspension() == null;
        cordons = watching ? drains.cordons() : Map.of();
        cluster.setStatus(status().withWork(drains.status().orElse(null)));
        drains.vacate().forEach(pod -> evict(pod.name()));
        // A handover is left out: it takes no time here.
        RollView gated =
                view.withWork(drains.gate()).with(world.standings()).withHandOverAsked(Optional.of(Instant.EPOCH));
        RollProgress progress = view.progress()
                .scalingIn(drains.scaleIn()
                        .or(() -> plan.suspension()
                                .flatMap(suspension -> SuspensionMessages.scaleIn(cluster, suspension, model))));
        plan.suspension()
                .flatMap(suspension ->
                        AgentUpdate.next(suspension, gated, observed.pods(), model.agentImage(), world.now))
                .ifPresent(this::update);
        return switch (RollPlanner.next(gated, world.now)) {
            case RollStep.Evict evict -> {
                evict.pods().stream().filter(pod -> world.isAlive(pod.name())).forEach(pod -> evict(pod.name()));
                yield progress.doing("a pod is evicted");
            }
            case RollStep.Wait wait -> progress.doing(wait.reason());
            case RollStep.AwaitWork await -> progress.doing(await.reason());
            default -> progress;
        };
    }

    private void update(AgentUpdate step) {
        if (step instanceof AgentUpdate.SetImage set && world.isAlive(set.pod().name())) {
            events.add("AgentUpdated");
            world.restartAgent(set.pod().name(), set.image(), Map.of(AgentUpdate.ANNOTATION, set.note()));
        }
    }

    private void report(Observation observed, Plan plan, RollProgress progress) {
        var facts = new Facts(
                cluster,
                observed.seen(),
                plan.decision(),
                plan.status().rollout(),
                Clusters.IMAGE,
                List.of(),
                List.of(),
                progress,
                Optional.empty(),
                Optional.empty(),
                world.now);
        record(QueueConditions.addTo(StatusReport.of(facts), cluster, plan.pods(), world.now));
    }
}
