package io.ringrift.operator.reconcile;

import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.budget.Electorates;
import io.ringrift.operator.drill.DrillPlan;
import io.ringrift.operator.drill.DrillPlanner;
import io.ringrift.operator.drill.DrillView;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.AgentRestarts;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.Disruptions;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.io.PodRolls;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.Gate;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.rollout.RolloutRecord;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import io.ringrift.operator.rollout.io.RolloutPlanner;
import io.ringrift.operator.rollout.soak.Forecast;
import io.ringrift.operator.rollout.soak.SoakInput;
import io.ringrift.operator.rollout.soak.SoakProgress;
import io.ringrift.operator.status.RolledOutCondition;
import io.ringrift.operator.status.StateMemory;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.suspension.StateCopies;
import io.ringrift.operator.suspension.SuspensionPlanner;
import java.time.Instant;
import java.util.Optional;

/**
 * The decide step and its result. Pure.
 *
 * @param decision which stage and configuration each agent gets, and why
 * @param status what has to be recorded before anybody acts on the decision
 * @param documents the configuration of each agent
 * @param electorate what the disruption budget protects; empty until every agent has been asked
 * @param pods the members' pods as a roll sees them
 * @param drill what a drill needs
 */
record Plan(
        Decision decision,
        RingRiftClusterStatus status,
        RuntimeDocuments documents,
        Optional<Electorate> electorate,
        RollView pods,
        DrillPlan drill) {

    static Plan decide(Observation observed) {
        RingRiftCluster cluster = observed.cluster();
        ClusterObservation seen = observed.seen();
        Instant now = observed.now();
        RingRiftClusterStatus known = remembered(observed);
        ClusterModel model = observed.model().remembering(known.replicatedState());

        SoakInput soak = observed.soakInput();
        Decision staged = RolloutPlanner.decide(
                cluster,
                model,
                seen,
                observed.complete(),
                observed.highestGeneration(),
                observed.verdict(),
                soak,
                observed.queries(),
                now);
        DrillPlan drill = DrillPlanner.next(new DrillView(
                cluster,
                staged,
                seen,
                observed.complete(),
                observed.verdict(),
                observed.probes(),
                AgentRestarts.of(observed.pods()),
                model.agentImage(),
                now));
        Decision next = drill.decision();
        known = known.withSuspension(new SuspensionPlanner(cluster, known, next, seen, observed.suspendedWork(), now)
                .next()
                .orElse(null));
        RollView pods = PodRolls.view(model, model.existing(), observed.pods(), seen, next)
                .withKept(StateCopies.kept(cluster, known, seen));
        Decision decision = PodRolls.described(next, pods);
        RolloutStatus rollout = RolloutAnnotation.recorded(
                cluster,
                decision,
                drill.withEarlierSoak(
                        RolloutRecord.write(decision, cluster.knownStatus().rollout(), now)));
        // In the shadow the budget guards the state's copies, which matter more than Bully's majority.
        boolean guardsVoters = pods.raft()
                || (model.spec().consensus().shadow()
                        && !StateCopies.atRisk(cluster, known).isEmpty());
        if (observed.complete()) {
            boolean notCounted = Disruptions.areNotCounted(seen);
            rollout = rollout.withForecast(
                    Forecast.next(rollout, model.spec(), decision.state().stage(), soak, notCounted, now));
        }
        RingRiftClusterStatus decided =
                StatusReport.decided(cluster, decision, rollout, model.state(), seen, observed.agentImage(), now);
        return new Plan(
                decision,
                RolledOutCondition.beforeRoll(decided, cluster, pods.progress(), now)
                        .withDrills(drill.status())
                        .withSuspension(known.suspension())
                        .withProtectReadsByDefault(model.platform().protectReads() ? true : null),
                RolloutPlanner.documents(model, decision.assignment()),
                observed.complete() ? Optional.of(electorate(model, guardsVoters, seen, pods)) : Optional.empty(),
                pods,
                drill);
    }

    /** The budget must not keep pods of another cluster's name, since they can only go together. */
    private static Electorate electorate(ClusterModel model, boolean raft, ClusterObservation seen, RollView pods) {
        Electorate electorate = Electorates.of(model, raft, seen, pods.outdatedMembers());
        for (String member : pods.foreign()) {
            electorate = electorate.without(member);
        }
        return electorate;
    }

    /** The recorded status with what is now known of the replicated state and its copies. */
    private static RingRiftClusterStatus remembered(Observation observed) {
        RingRiftClusterStatus status = observed.cluster().knownStatus().withReplicatedState(replicatedState(observed));
        return observed.complete()
                ? StateCopies.follow(status, observed.pods(), observed.seen(), observed.now())
                : status;
    }

    private static ReplicatedStateStatus replicatedState(Observation observed) {
        return StateMemory.next(
                observed.model().state(),
                observed.model().spec().consensus().recoveryGeneration(),
                observed.cluster().acknowledgedLoss(),
                observed.writtenGroup(),
                observed.seen(),
                observed.now());
    }

    Optional<SuspensionStatus> suspension() {
        return Optional.ofNullable(status.suspension());
    }

    Assignment assignment() {
        return decision.assignment();
    }

    SoakProgress soak(Observation observed) {
        return new SoakProgress(status.rollout(), observed.model().spec().rollout(), observed.now());
    }

    /** Whether the resource has queries, and a step up or a soak depends on them. */
    boolean asksPrometheus(Observation observed) {
        boolean hasQueries =
                observed.prometheus().failIf() != null || observed.prometheus().holdWhile() != null;
        boolean rises = decision.state().stage() < observed.model().spec().stage();
        boolean soaks = decision.state().move().isEmpty() && !soak(observed).hasPassed();
        return hasQueries && (rises || soaks);
    }

    /** What to ask the resource's gate hook, if the next step or a drill waits for it. */
    Optional<String> question() {
        return decision.gates().stream().anyMatch(gate -> gate.name() == Gate.Name.CONSENT)
                ? Optional.of(HookVerdict.question(decision.state()))
                : drill.question();
    }
}
