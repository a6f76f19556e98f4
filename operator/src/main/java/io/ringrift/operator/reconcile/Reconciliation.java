package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentDocument;
import io.ringrift.operator.api.HooksSpec;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.budget.Electorates;
import io.ringrift.operator.events.PodFailures;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.podupdate.MisplacedVoter;
import io.ringrift.operator.podupdate.Placement;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.io.PodRoller;
import io.ringrift.operator.podupdate.io.PodRolls;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.Gate;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.rollout.RolloutRecord;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import io.ringrift.operator.rollout.io.RolloutPlanner;
import io.ringrift.operator.secrets.ClusterSecrets;
import io.ringrift.operator.status.CorrectableFields;
import io.ringrift.operator.status.Facts;
import io.ringrift.operator.status.StateMemory;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.Transitions;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import io.ringrift.operator.storage.io.StorageCorrector.Volumes;
import io.ringrift.operator.validation.PlatformProblems;
import io.ringrift.operator.workload.io.PodPatch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One look at one valid resource: observes, decides, records, acts and reports, in this order. Lives as long as the look. */
final class Reconciliation {
    /** The watch brings the newer version within a moment. */
    static final Duration LOOK_AGAIN = Duration.ofMillis(25);

    /** Nothing tells when the API server has answered a slow request. */
    static final Duration LOOK_FOR_ANSWERS = Duration.ofSeconds(1);

    /** What others have to make room for, or to allow, is not watched. */
    private static final Duration LOOK_FOR_OBSTACLES = Duration.ofSeconds(10);

    /** Why a pod does not start may come to light in Events, which are not watched either. */
    private static final Duration LOOK_FOR_PODS = Duration.ofSeconds(3);

    private final Tools tools;
    private final RingRiftCluster cluster;
    private final Optional<StatefulSet> foreign;
    private final Context<RingRiftCluster> context;
    private final Optional<ForeignWorkload.State> workload;
    private final ResourceID id;
    private final String image;
    private final ClusterModel model;
    private final Supplier<Map<String, Secret>> reading;
    private final Optional<Map<String, AgentReply>> replies;
    private final ClusterObservation seen;
    private final Instant now;
    private final ReplicatedStateStatus state;

    /** Begins to observe. */
    Reconciliation(
            Tools tools, RingRiftCluster cluster, Optional<StatefulSet> foreign, Context<RingRiftCluster> context) {
        this.tools = tools;
        this.cluster = cluster;
        this.foreign = foreign;
        this.context = context;
        this.workload = ForeignWorkload.state(cluster, foreign);
        this.id = ResourceID.fromResource(cluster);
        this.image = tools.observer().agentImage(cluster, context);
        this.model = ClusterModel.of(cluster, image)
                .on(tools.platform().get())
                .with(tools.objects()
                        .live(context, StatefulSet.class, cluster.getMetadata().getName()));
        this.reading = tools.objects().secrets(model);
        this.replies = tools.agents().replies(id);
        this.seen = tools.failures()
                .explain(model.namespace(), cluster.workloadName(), foreign.or(model::existing), observed());
        this.now = tools.clock().instant();
        this.state = StateMemory.next(
                model.state(),
                model.spec().consensus().recoveryGeneration(),
                cluster.acknowledgedLoss(),
                tools.agents().written(cluster),
                seen,
                now);
    }

    /** What was decided and recorded, and what follows from it. */
    private record Plan(
            Decision decision,
            RolloutStatus rollout,
            RingRiftCluster recorded,
            RuntimeDocuments documents,
            Optional<Electorate> electorate) {
        Assignment assignment() {
            return decision.assignment();
        }
    }

    /** What came of acting on it. */
    private record Acted(ClusterSecrets secrets, Volumes volumes, List<Obstacle> obstacles) {}

    /** Returns when to look again though nothing has happened. */
    Optional<Duration> run() throws StaleException {
        if (tools.injector().keep(cluster, workload)) {
            return Optional.of(LOOK_AGAIN);
        }
        tools.drainer().drain(id, seen, model.spec().ports().http()).ifPresent(this::publish);
        Decision decided = decide();
        RollView pods = tools.observer().roll(model, seen, decided, context);
        Plan plan = record(PodRolls.described(decided, pods), pods);
        Acted acted = act(plan);
        if (acted.obstacles().stream().anyMatch(Obstacle::isUnanswered)
                && acted.obstacles().stream().noneMatch(Obstacle::isRefused)) {
            // A report would claim that the objects are as they should be, or that they are refused.
            followLeader();
            return Optional.of(LOOK_FOR_ANSWERS);
        }
        // Before every agent was asked once nobody can say how the cluster is; what was recorded stands until then.
        return replies.isPresent()
                ? report(plan, acted)
                : PodRolls.earliest(plan.decision().recheck(), SidecarInjector.recheck(workload));
    }

    /** The leader's Service follows the leader whatever else fails. */
    void followLeader() {
        // An operator that has just started knows of no leader, which is no reason to take the label away.
        if (replies.isEmpty()) {
            return;
        }
        try {
            tools.podPatcher().patch(model.namespace(), PodPatch.labels(observed(), leaderless()));
        } catch (KubernetesClientException unwell) {
            // The caller has a failure of its own to tell, and looks again soon.
        }
    }

    private Duration leaderless() {
        return StatusReport.leaderless(cluster.knownStatus(), now);
    }

    private ClusterObservation observed() {
        return ClusterObserver.observe(model, tools.agents().replies(id).orElse(Map.of()), context);
    }

    private Decision decide() {
        long highest = tools.observer().highestGeneration(model, seen, context);
        HooksSpec hooks = model.spec().rollout().knownHooks();
        Decision decided = RolloutPlanner.decide(
                cluster,
                model.remembering(state),
                seen,
                replies.isPresent(),
                highest,
                tools.hooks().consent(id, hooks),
                now);
        if (decided.gates().stream().anyMatch(gate -> gate.name() == Gate.Name.CONSENT)) {
            tools.hooks().ask(id, hooks, HookVerdict.question(decided.state()));
        }
        return decided;
    }

    private Plan record(Decision decision, RollView pods) throws StaleException {
        RolloutStatus rollout = RolloutAnnotation.recorded(
                cluster,
                decision,
                RolloutRecord.write(decision, cluster.knownStatus().rollout(), now));
        RingRiftClusterStatus decided = StatusReport.decided(cluster, decision, rollout, state, seen, image, now);
        RingRiftCluster recorded = cluster;
        if (StatusReport.tellsOnly(decided, cluster.getStatus())) {
            Transitions.of(decision).forEach(this::publish);
        } else {
            recorded = ForeignWorkload.sized(
                    tools.statuses().write(cluster, decided, Transitions.of(decision), context), foreign);
        }
        int stage = decision.assignment().decidingStage();
        return new Plan(
                decision,
                rollout,
                recorded,
                RolloutPlanner.documents(model.remembering(state), decision.assignment()),
                replies.map(asked -> Electorates.of(model, stage, seen, pods.outdatedMembers())));
    }

    private void publish(Transition news) {
        tools.events().publish(cluster, news);
    }

    private Acted act(Plan plan) {
        tools.agents().underWay(id, plan.decision().phase().isJudged());
        Map<String, Secret> stored = reading.get();
        ClusterSecrets secrets = tools.secrets(cluster, model, stored, seen, now);
        // Agents hear of it as soon as it is recorded: whoever takes over from here writes the same into the ConfigMap.
        // Only a credential that agents do not have yet has to be where they find it first.
        boolean known = secrets.changes().isEmpty();
        if (known) {
            tell(plan.documents(), secrets);
        }
        DesiredObjects desired = DesiredObjects.of(
                model,
                plan.electorate().map(electorate -> tools.budgets().guard(model, electorate, context)),
                plan.documents(),
                secrets,
                tools.podMonitors().supported(model.namespace()));
        List<Obstacle> obstacles = new ArrayList<>(tools.objects().apply(model, desired, stored, context));
        tools.injector().reconcile(model, cluster, workload).ifPresent(obstacles::add);
        tools.announce(plan.recorded(), secrets, obstacles);
        if (!known) {
            tell(plan.documents(), secrets);
        }
        Volumes volumes = tools.storage().read(model, seen);
        obstacles.addAll(tools.storage().correct(model, volumes, this::publish));
        return new Acted(secrets, volumes, obstacles);
    }

    /** Has every agent that runs another configuration told at once; the ConfigMap reaches those that cannot be. */
    private void tell(RuntimeDocuments documents, ClusterSecrets secrets) {
        // They are kept for as long as the cluster: members that run the same share one.
        var shared = new IdentityHashMap<RuntimeConfig, AgentDocument>();
        Map<String, AgentDocument> wanted = model.members().stream()
                .collect(Collectors.toMap(
                        member -> member,
                        member -> shared.computeIfAbsent(
                                documents.of(member),
                                config -> new AgentDocument(secrets.token(), config.generation(), config.keys()))));
        tools.agents()
                .follow(id, ClusterObserver.endpoints(model, seen, secrets), secrets.authorityCertificate(), wanted);
        RingRiftClusterStatus status = cluster.knownStatus();
        boolean awaited = !Integer.valueOf(model.spec().stage()).equals(status.stage())
                || seen.pods().values().stream().noneMatch(pod -> pod.leads() && !pod.leaving());
        if (replies.isEmpty() && awaited) {
            tools.agents().prefer(id);
        }
    }

    private Optional<Duration> report(Plan plan, Acted acted) throws StaleException {
        // Most agents have answered to the push meanwhile.
        Instant handedOut = Instant.parse(plan.rollout().since());
        PodPatch.Plan patches = PodPatch.plan(
                observed(),
                leaderless(),
                plan.assignment(),
                handedOut,
                tools.clock().instant());
        Optional<Obstacle> unpatched = tools.podPatcher()
                .patch(
                        model.namespace(),
                        Stream.concat(
                                        patches.now().stream(),
                                        PodPatch.votes(model, context.getSecondaryResourcesAsStream(Pod.class))
                                                .stream())
                                .toList());
        Optional<Placement> placement = plan.electorate()
                .filter(electorate -> !electorate.everybody())
                .map(electorate -> Placement.of(electorate.electors(), seen));
        PodRoller.Outcome rolled = roll(plan, placement);
        Optional<String> stuck = foreign.flatMap(found -> tools.injector()
                .evictStuck(cluster, found, context.getSecondaryResourcesAsStream(Pod.class), this::publish));
        Facts facts = new Facts(
                plan.recorded(),
                seen,
                plan.decision(),
                plan.rollout(),
                image,
                Stream.concat(acted.obstacles().stream(), unpatched.stream())
                        .filter(obstacle -> !obstacle.isUnanswered())
                        .toList(),
                warnings(acted.secrets(), stuck),
                rolled.progress(),
                workload,
                placement,
                now);
        RingRiftClusterStatus report = StatusReport.withNewLeader(StatusReport.of(facts), observed())
                .withCorrectable(CorrectableFields.fields(
                        plan.recorded(),
                        plan.assignment().decidingStage(),
                        seen,
                        acted.volumes().lacking(),
                        SidecarInjector.isKept(cluster)));
        RingRiftCluster reported = tools.statuses().write(plan.recorded(), report, context);
        tools.metrics().silent(id, seen.silent().size());
        if (plan.decision().directiveDone() || RolloutAnnotation.lingers(tools.client(), reported)) {
            RolloutAnnotation.remove(tools.client(), tools.annotationWrites(), reported);
        }
        // Whoever has stopped voting may go now.
        boolean smaller = !plan.recorded().memberNames().equals(model.members());
        boolean waits = seen.members().stream()
                .map(seen.pods()::get)
                .anyMatch(pod -> pod == null || (!pod.ready() && !pod.agentRan()));
        // A better reason may come after the first, and what is explained may be mended.
        Duration lookForPods = seen.troubles().isEmpty() ? LOOK_FOR_PODS : LOOK_FOR_OBSTACLES;
        return PodRolls.earliest(
                plan.decision().recheck(),
                Optional.of(LOOK_AGAIN).filter(any -> smaller),
                Optional.of(lookForPods).filter(any -> waits),
                PodFailures.recheck(seen, now),
                StatusReport.recheck(report),
                Optional.of(LOOK_FOR_OBSTACLES).filter(any -> !acted.obstacles().isEmpty()),
                patches.recheck(),
                unpatched.map(pod -> pod.isUnanswered() ? LOOK_FOR_ANSWERS : LOOK_FOR_PODS),
                rolled.recheck(),
                stuck.map(any -> LOOK_FOR_OBSTACLES),
                SidecarInjector.recheck(workload));
    }

    private List<String> warnings(ClusterSecrets secrets, Optional<String> stuck) {
        return Stream.of(
                        secrets.problems().stream(),
                        stuck.stream(),
                        PlatformProblems.of(model, workload).stream(),
                        RolloutAnnotation.problem(cluster).stream(),
                        tools.hooks().trouble(id, model.spec().rollout().knownHooks()).stream(),
                        tools.observer().otherBudgets(model, context).stream())
                .flatMap(problems -> problems)
                .toList();
    }

    private PodRoller.Outcome roll(Plan plan, Optional<Placement> placement) {
        Optional<MisplacedVoter> misplaced = placement
                .filter(any -> model.spec().workloadRef() == null)
                .flatMap(crowded -> tools.voterMoves().find(model, crowded, seen.leader()));
        return tools.podRoller()
                .roll(
                        id,
                        tools.observer()
                                .roll(model, seen, plan.decision(), context)
                                .withMisplaced(misplaced),
                        news -> {
                            publish(news);
                            if (misplaced.isPresent() && news.reason().equals(PodRoller.EVICTED)) {
                                tools.voterMoves().moved(model, placement.orElseThrow());
                            }
                        });
    }
}
