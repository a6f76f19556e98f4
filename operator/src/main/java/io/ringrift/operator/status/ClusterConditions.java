package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.ConsensusStatus;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.AgentReport.Refusal;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.podupdate.Placement;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.rollout.AgentVersions;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The conditions of a resource, each with a sentence that says what is so and, where it is bad, of whom. */
final class ClusterConditions {
    static final String READY = "Ready";
    static final String PROGRESSING = "Progressing";
    static final String DEGRADED = "Degraded";
    static final String CONVERGED = "Converged";
    static final String LEADER_ELECTED = "LeaderElected";
    static final String SPEC_ACCEPTED = "SpecAccepted";
    static final String TEMPLATE_ACCEPTED = "TemplateAccepted";
    static final String CONFIG_ACCEPTED = "ConfigAccepted";
    static final String WORKLOAD_ACCEPTED = "WorkloadAccepted";
    static final String PODS_UPDATED = "PodsUpdated";
    static final String DATA_DURABLE = "DataDurable";
    static final String OBJECTS_APPLIED = "ObjectsApplied";
    static final String VOTERS_SPREAD = "VotersSpread";

    static final String SCALED_TO_ZERO = "ScaledToZero";

    private final Facts facts;
    private final ClusterObservation seen;
    private final Conditions conditions;

    /** Why the resource is degraded; the first is what is shown. */
    private final List<Reason> troubles = new ArrayList<>();

    /** What still has to happen until it is ready; the first is what is shown. */
    private final List<Reason> pending = new ArrayList<>();

    /** A shortage of CPU that delays the cluster, and has not lasted long enough to be a trouble. */
    private Optional<String> slowedDown = Optional.empty();

    private ClusterConditions(Facts facts) {
        this.facts = facts;
        this.seen = facts.observation();
        this.conditions =
                new Conditions(facts.cluster().knownStatus().conditions(), facts.resourceGeneration(), facts.now());
    }

    private record Reason(String word, String sentence) {}

    static List<Condition> of(Facts facts) {
        var builder = new ClusterConditions(facts);
        builder.collectTroubles();
        if (!facts.isScaledToZero()) {
            builder.collectPending();
        }
        builder.collectCpuShortage();
        builder.collectMissingLeader();
        builder.putSummary();
        builder.putDetails();
        return builder.conditions.list();
    }

    /** Where the operator could not do its work; it tries again. */
    static List<Condition> failed(List<Condition> previous, long generation, String words, Instant now) {
        var conditions = new Conditions(previous, generation, now);
        previous.stream()
                .map(Condition::getType)
                .filter(type -> !type.equals(DEGRADED))
                .forEach(conditions::keep);
        conditions.put(
                DEGRADED,
                true,
                "ReconcileFailed",
                "Reconciliation failed and will be retried: " + sentence(String.valueOf(words)));
        return conditions.list();
    }

    private void collectTroubles() {
        templateRefusal()
                .ifPresent(words -> troubles.add(
                        new Reason("TemplateRefused", sentence(words) + " The running pods are unchanged.")));
        objectsMissing().ifPresent(troubles::add);
        blocked()
                .filter(reason -> !reason.word().equals("TemplateRefused"))
                .ifPresent(reason -> troubles.add(new Reason("Workload" + reason.word(), reason.sentence())));
        ForeignDisks.advice(facts.cluster(), seen)
                .ifPresent(words -> troubles.add(new Reason(ForeignDisks.REASON, words)));
        DurabilityCondition.unwritable(facts.cluster(), seen)
                .ifPresent(words -> troubles.add(new Reason("VolumeNotWritable", words)));
        DataLossCondition.describe(facts.cluster(), seen)
                .ifPresent(words -> troubles.add(new Reason("DataLoss", words)));
        DurabilityCondition.deletedClaims(seen)
                .ifPresent(words -> troubles.add(new Reason(DurabilityCondition.CLAIMS_DELETED, words)));
        DisksCondition.full(seen).ifPresent(words -> troubles.add(new Reason("DisksFull", words)));
        VotersCondition.lasting(conditions, seen)
                .filter(any -> !facts.isScaledToZero())
                .ifPresent(words -> troubles.add(new Reason("VotersNotRunning", words)));
        FaultsCondition.describe(seen).ifPresent(words -> troubles.add(new Reason(FaultsCondition.REASON, words)));
        refusals().ifPresent(words -> troubles.add(new Reason("ConfigurationRefused", words)));
        fallenEpoch().ifPresent(words -> troubles.add(new Reason("EpochFell", words)));
        if (!facts.warnings().isEmpty()) {
            troubles.add(new Reason("NeedsAttention", sentence(String.join("; ", facts.warnings()))));
        }
        if (facts.decision().phase() == Phase.DEGRADED) {
            troubles.add(new Reason("RolloutFailed", sentence(facts.decision().message())));
        }
        startTroubles()
                .ifPresent(words -> troubles.add(new Reason(
                        "PodsDoNotStart",
                        words
                                + LostVolume.advice(facts.cluster(), seen, raftDecides())
                                        .map(advice -> " " + advice)
                                        .orElse(""))));
        Isolation.lasting(facts).ifPresent(words -> troubles.add(new Reason(Isolation.REASON, words)));
        List<String> failed = inState("FAILED");
        if (!failed.isEmpty()) {
            troubles.add(new Reason(
                    "MembersFailed",
                    (failed.size() == 1 ? "Member " : "Members ") + UnreachableMembers.names(failed)
                            + " failed, according to the other members."));
        }
        if (!seen.silent().isEmpty()) {
            boolean timedOut = seen.replies().get(seen.silent().getFirst()) instanceof AgentReply.Silent silent
                    && silent.timedOut();
            troubles.add(new Reason(
                    "AgentsSilent",
                    "No answer from the agents of " + UnreachableMembers.names(seen.silent())
                            + " though their pods are ready: "
                            + reasonOfSilence(seen.silent().getFirst()) + "."
                            + MeshCondition.adviceForOperator(seen, httpPort())
                                    .or(() -> Isolation.hiddenDenyAdvice(
                                                    facts.cluster().getSpec())
                                            .filter(any -> timedOut))
                                    .map(advice -> " " + advice)
                                    .orElse("")));
        }
    }

    private void collectPending() {
        if (seen.raftLeader().isEmpty()) {
            ForeignDisks.advice(facts.cluster(), seen)
                    .ifPresent(words -> pending.add(new Reason(ForeignDisks.REASON, words)));
        }
        int ready = seen.readyPods();
        if (ready < facts.replicas()) {
            Optional<String> why = seen.podCount() == 0 ? objectsMissing().map(Reason::sentence) : Optional.empty();
            pending.add(new Reason(
                    "PodsNotReady",
                    ready + " of " + facts.replicas() + " pods are ready."
                            + why.or(this::startTroubles)
                                    .or(() -> described(seen.unready()))
                                    .map(words -> " " + words)
                                    .orElse("")
                            + adviceForStandbys()));
        }
        if (!facts.waiting().isEmpty()) {
            pending.add(new Reason("ConfigurationSpreading", convergenceSentence()));
        }
        if (facts.leader().isEmpty()) {
            pending.add(new Reason(
                    MissingLeader.REASON,
                    "No leader is elected."
                            + Isolation.advice(seen, facts.cluster().getSpec().ports())
                                    .or(() -> MissingLeader.awaitedFounders(facts))
                                    .map(advice -> " " + advice)
                                    .orElse("")));
        }
        if (seen.raftLeader().filter(AgentReport.RaftPeer::awaitsRestore).isPresent()) {
            pending.add(
                    new Reason("Restoring", "The replicated state waits for a backup; see the condition BackedUp."));
        }
        if (facts.decision().state().isUnconfirmed()) {
            pending.add(new Reason("Starting", sentence(facts.decision().message())));
        }
    }

    /** A throttled agent in a cluster that works is nobody's problem. */
    private void collectCpuShortage() {
        CpuAdvice.of(seen, facts.now()).ifPresent(advice -> {
            Reason reason = new Reason(CpuAdvice.REASON, advice.sentence());
            if (!pending.isEmpty()) {
                pending.addFirst(reason);
                slowedDown = Optional.of(advice.sentence());
            }
            if (!troubles.isEmpty() || (advice.lasting() && !pending.isEmpty())) {
                troubles.add(reason);
            }
        });
    }

    /** It comes last, because any other trouble may be its cause. */
    private void collectMissingLeader() {
        MissingLeader.describe(facts)
                .filter(words -> MissingLeader.isOverdue(facts))
                .ifPresent(words -> troubles.add(new Reason(MissingLeader.REASON, words)));
    }

    private void putSummary() {
        boolean blocked = blocked().isPresent();
        if (blocked) {
            conditions.put(
                    READY,
                    false,
                    troubles.getFirst().word(),
                    troubles.getFirst().sentence());
        } else if (facts.isScaledToZero()) {
            conditions.put(
                    READY,
                    true,
                    SCALED_TO_ZERO,
                    "StatefulSet " + facts.cluster().workloadName() + " is scaled to zero.");
        } else if (pending.isEmpty()) {
            conditions.put(
                    READY,
                    true,
                    "AllMembersReady",
                    "All " + facts.replicas() + " members are ready in stage " + facts.stage() + "; "
                            + leadershipSentence(seen));
        } else {
            conditions.put(READY, false, pending.getFirst().word(), Isolation.explain(facts, all(pending)));
        }
        Phase phase = facts.decision().phase();
        if (!blocked && phase.isUnderWay()) {
            conditions.put(
                    PROGRESSING, true, phase.word(), sentence(facts.decision().message()));
        } else if (facts.roll().underWay()) {
            conditions.put(PROGRESSING, true, "RollingPods", facts.roll().sentence() + adviceForLongRoll());
        } else if (facts.roll().scaleIn().isPresent()) {
            conditions.put(PROGRESSING, true, "ScalingIn", facts.roll().sentence());
        } else if (blocked || pending.isEmpty()) {
            conditions.put(PROGRESSING, false, "Settled", "No change is in progress.");
        } else {
            conditions.put(PROGRESSING, true, pending.getFirst().word(), all(pending));
        }
        if (troubles.isEmpty()) {
            Optional<String> leaderless = MissingLeader.describe(facts).map(words -> "Waiting for an election.");
            String message = SoakedCondition.hasFailed(facts) && leaderless.isEmpty()
                    ? "The cluster is healthy now, but the soak has restarted; see the condition Soaked."
                    : slowedDown
                            .or(() -> leaderless)
                            .or(() -> LeaderCodeCondition.remark(facts))
                            .orElse("No problems detected.");
            conditions.put(DEGRADED, false, "AsExpected", message);
        } else {
            conditions.put(DEGRADED, true, troubles.getFirst().word(), Isolation.explain(facts, all(troubles)));
        }
    }

    private void putDetails() {
        boolean reached = facts.waiting().isEmpty();
        boolean converged = reached && seen.viewsAgree();
        String views = reached && !seen.viewsAgree() ? " Their views of the members differ." : "";
        conditions.put(
                CONVERGED,
                converged,
                converged ? "AllAgentsAgree" : reached ? "ViewsDiffer" : "ConfigurationSpreading",
                convergenceSentence() + views);
        leaderElected(conditions, seen);
        plannedDowntime();
        conditions.put(SPEC_ACCEPTED, true, "Valid", "The resource is valid.");
        templateRefusal()
                .ifPresentOrElse(
                        words -> conditions.put(TEMPLATE_ACCEPTED, false, "Refused", sentence(words)),
                        () -> conditions.put(
                                TEMPLATE_ACCEPTED, true, "Applied", "The API server accepted the workload."));
        objectsMissing()
                .ifPresentOrElse(
                        reason -> conditions.put(OBJECTS_APPLIED, false, reason.word(), reason.sentence()),
                        () -> conditions.put(
                                OBJECTS_APPLIED, true, "AllApplied", "All objects of this cluster are up to date."));
        if (raftDecides() && !facts.isScaledToZero()) {
            votersSpread();
            VotersCondition.put(conditions, seen);
        }
        agentsCurrent();
        refusals()
                .ifPresentOrElse(
                        words -> conditions.put(CONFIG_ACCEPTED, false, "Refused", words),
                        () -> conditions.put(
                                CONFIG_ACCEPTED, true, "NotRefused", "No agent refused its configuration."));
        DataLossCondition.put(conditions, facts.cluster(), seen);
        DisksCondition.put(conditions, seen);
        FaultsCondition.put(conditions, seen);
        LeaderCodeCondition.put(conditions, facts);
        SizeCondition.put(conditions, facts.cluster().getSpec().agent(), seen);
        MeshCondition.put(conditions, seen, httpPort());
        SoakedCondition.put(conditions, facts);
        facts.workload().ifPresent(state -> workloadAccepted());
        if (blocked().isEmpty()) {
            podsUpdated();
        }
        DurabilityCondition.put(conditions, facts.cluster(), seen, facts.workload());
    }

    /** The verdict outlasts a silence of the agents, because it guards the next edit of the image. */
    private void agentsCurrent() {
        String type = AgentVersions.CONDITION;
        if (seen.reports().isEmpty()) {
            conditions.put(type, null, "NoAnswer", "No agent has answered yet.");
            conditions.keep(type);
            return;
        }
        new AgentVersions(seen.reports())
                .skew()
                .ifPresentOrElse(
                        skew -> conditions.put(type, false, skew.reason(), skew.message()),
                        () -> conditions.put(
                                type, true, "NoneOlder", "No agent reports another version than the operator's."));
    }

    /** Alerts and the plugin take False for a failure. */
    private void plannedDowntime() {
        if (facts.isScaledToZero()) {
            conditions.put(CONVERGED, null, SCALED_TO_ZERO, "No pods are wanted.");
            conditions.put(LEADER_ELECTED, null, SCALED_TO_ZERO, "No pods are wanted.");
        } else if (facts.hasPlannedDowntime() && seen.leader().isEmpty()) {
            conditions.put(LEADER_ELECTED, null, "Starting", "The cluster is starting again.");
        }
    }

    private static void leaderElected(Conditions conditions, ClusterObservation seen) {
        boolean leads = seen.leader().isPresent();
        conditions.put(
                LEADER_ELECTED,
                leads,
                leads ? "Elected" : MissingLeader.REASON,
                leads ? sentence(leadershipSentence(seen)) : "No leader is elected.");
    }

    private int httpPort() {
        return facts.cluster().getSpec().ports().http();
    }

    private boolean raftDecides() {
        int stage = facts.decision().assignment().decidingStage();
        return facts.cluster().getSpec().modesAt(stage).raftDecides();
    }

    /** It says nothing of members that do not vote. */
    private void votersSpread() {
        Placement.Spread spread =
                facts.placement().map(Placement::spread).orElseGet(() -> new Placement(Map.of(), Map.of()).spread());
        conditions.put(VOTERS_SPREAD, spread.apart(), spread.reason(), spread.words());
    }

    /** The API server's words about the workload, which are about the template. */
    private Optional<String> templateRefusal() {
        return facts.obstacles().stream()
                .filter(obstacle -> obstacle.isWorkload() && !obstacle.taken())
                .map(Obstacle::words)
                .findFirst();
    }

    private Optional<Reason> objectsMissing() {
        List<Obstacle> others = facts.obstacles().stream()
                .filter(obstacle -> !obstacle.isWorkload() || obstacle.taken())
                .toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        boolean taken = others.stream().anyMatch(Obstacle::taken);
        String sentences =
                others.stream().map(obstacle -> sentence(obstacle.sentence())).collect(Collectors.joining(" "));
        return Optional.of(new Reason(
                taken ? "NameTaken" : "ObjectRefused",
                sentences
                        + (taken
                                ? " The existing object is unchanged: rename it, or rename this RingRiftCluster."
                                : "")));
    }

    /** Which pods do not come or do not start, and why, those with the same reason together. */
    private Optional<String> startTroubles() {
        return described(seen.troubles()).filter(any -> !facts.isScaledToZero());
    }

    private Optional<String> described(Map<String, String> reasons) {
        List<String> affected =
                seen.members().stream().filter(reasons::containsKey).toList();
        return affected.isEmpty()
                ? Optional.empty()
                : Optional.of(sentence(UnreachableMembers.describe(affected, reasons)));
    }

    /** Only the user can tell a standby from a broken template, and a roll waits for either. */
    private String adviceForStandbys() {
        boolean couldBe = facts.roll().refused().isEmpty()
                && seen.pods().values().stream()
                        .anyMatch(pod -> !pod.ready()
                                && pod.startedSince().isPresent()
                                && pod.trouble().isEmpty());
        return couldBe ? " If pods are unready on purpose, such as standbys, set spec.awaitReadiness: false." : "";
    }

    /** The field speeds up neither the first pod nor the voters, which go last without it. */
    private String adviceForLongRoll() {
        RingRiftClusterSpec spec = facts.cluster().getSpec();
        RollProgress roll = facts.roll();
        boolean wouldHelp = spec.workloadRef() == null
                && spec.knownUpdateStrategy().maxUnavailable() == null
                && roll.updated() > 1
                && roll.total() - roll.updated() > facts.cluster().voterNames().size();
        return wouldHelp
                ? " To replace several pods at once, set spec.updateStrategy.maxUnavailable, such as 25%."
                : "";
    }

    private void podsUpdated() {
        RollProgress roll = facts.roll();
        if (roll.underWay()) {
            conditions.put(PODS_UPDATED, false, "Rolling", roll.sentence() + adviceForStandbys() + adviceForLongRoll());
        } else if (roll.scaleIn().isPresent()) {
            conditions.put(PODS_UPDATED, false, "ScalingIn", roll.sentence());
        } else if (seen.podCount() == 0 && !facts.isScaledToZero()) {
            conditions.put(
                    PODS_UPDATED,
                    false,
                    "NoPods",
                    facts.stage() == null ? "There are no pods yet." : "No member has a pod.");
        } else {
            conditions.put(PODS_UPDATED, true, "AllUpdated", "All pods use the current template.");
        }
    }

    private void workloadAccepted() {
        blocked()
                .ifPresentOrElse(
                        reason -> conditions.put(WORKLOAD_ACCEPTED, false, reason.word(), reason.sentence()),
                        () -> conditions.put(
                                WORKLOAD_ACCEPTED,
                                true,
                                "HasAgent",
                                "StatefulSet " + facts.cluster().workloadName() + " has the agent in its template."));
    }

    /** Why the workload that the resource refers to has no agent. */
    private Optional<Reason> blocked() {
        return facts.workload().flatMap(state -> switch (state) {
            case ForeignWorkload.State.NotPossible(String word, String sentence) ->
                Optional.of(new Reason(word, sentence));
            case ForeignWorkload.State.Invited(StatefulSet workload) ->
                templateRefusal()
                        .filter(any -> !ForeignWorkload.hasAgentOf(
                                facts.cluster().getMetadata().getName(), workload))
                        .map(words -> new Reason("TemplateRefused", sentence(words)));
        });
    }

    private String convergenceSentence() {
        Assignment assignment = facts.decision().assignment();
        List<String> waiting = facts.waiting();
        String configuration = assignment.switched().isEmpty()
                ? "configuration " + assignment.baseGeneration() + " ("
                        + assignment.base().describe() + ")"
                : "configuration " + assignment.nextGeneration() + " ("
                        + assignment.next().describe() + ", "
                        + assignment.switched().size() + " of them) or "
                        + assignment.baseGeneration() + " (" + assignment.base().describe() + ")";
        if (waiting.isEmpty()) {
            return "All " + facts.replicas() + " agents run " + configuration + ".";
        }
        return (facts.replicas() - waiting.size()) + " of " + facts.replicas() + " agents run " + configuration
                + "; waiting for " + UnreachableMembers.names(waiting) + ".";
    }

    private static String leadershipSentence(ClusterObservation seen) {
        return seen.leadership()
                .filter(leadership -> leadership.leader().isPresent())
                .map(leadership -> leadership.leader().get() + " leads under epoch " + leadership.epoch()
                        + leadership
                                .source()
                                .map(source -> " (" + source + ").")
                                .orElse("."))
                .orElse("there is no leader.");
    }

    private Optional<String> fallenEpoch() {
        ConsensusStatus known = facts.cluster().knownStatus().consensus();
        long highest = known == null || known.epoch() == null ? 0 : known.epoch();
        return seen.leadership()
                .filter(leadership -> leadership.leader().isPresent() && leadership.epoch() < highest)
                .map(leadership -> leadership.leader().orElseThrow() + " leads under epoch " + leadership.epoch()
                        + ", though " + highest
                        + " was seen: the disks that held that epoch are lost, unreachable or earlier copies. Receivers that check epochs refuse this leader."
                        + " To raise epochs and lock tokens, set spec.consensus.fenceFloor to " + highest + ".");
    }

    /** Which agents refused which configuration and why. An agent says so only until it has taken another one. */
    private Optional<String> refusals() {
        Map<Refusal, List<String>> byRefusal = seen.reports().stream()
                .filter(report -> report.refused().isPresent())
                .collect(Collectors.groupingBy(
                        report -> report.refused().orElseThrow(),
                        java.util.LinkedHashMap::new,
                        Collectors.mapping(AgentReport::nodeId, Collectors.toList())));
        if (byRefusal.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(byRefusal.entrySet().stream()
                .map(entry -> UnreachableMembers.names(entry.getValue()) + " refused configuration "
                        + generation(entry.getKey()) + ": "
                        + sentence(String.join("; ", entry.getKey().problems())))
                .collect(Collectors.joining(" ")));
    }

    private static String generation(Refusal refusal) {
        return refusal.generation().isPresent() ? "" + refusal.generation().getAsLong() : "without a number";
    }

    private List<String> inState(String state) {
        Map<String, String> states = seen.states();
        return seen.members().stream()
                .filter(member -> state.equals(states.get(member)))
                .toList();
    }

    private String reasonOfSilence(String member) {
        return seen.replies().get(member) instanceof AgentReply.Silent silent ? silent.reason() : "";
    }

    private static String all(List<Reason> reasons) {
        return reasons.stream().map(Reason::sentence).collect(Collectors.joining(" "));
    }

    static String sentence(String words) {
        return words.endsWith(".") ? words : words + ".";
    }
}
