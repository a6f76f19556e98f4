package io.ringrift.operator.rollout.io;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.Resumption;
import io.ringrift.operator.rollout.config.RunningConfig;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a resource without a status finds of an earlier cluster of its name: a ConfigMap, agents or volumes. Pure. */
public final class Remains {
    /** A Raft group's id begins with its recovery generation plus 1. */
    private static final Pattern GROUP = Pattern.compile("([0-9]{1,10})-[0-9a-f]{1,32}");

    private final ClusterModel model;
    private final ClusterObservation seen;
    private final List<RuntimeConfig> stored;
    private final List<RunningConfig> shown;

    /**
     * @param configMap the cluster's own, if there is one
     * @param seen the pods that stay, after all their agents were asked
     */
    public Remains(ClusterModel model, Optional<ConfigMap> configMap, ClusterObservation seen) {
        this.model = model;
        this.seen = seen;
        this.stored = configMap.map(RuntimeDocuments::read).orElse(List.of());
        List<String> voters = seen.voters();
        this.shown = Stream.concat(
                        stored.stream().flatMap(config -> shownBy(config).stream()),
                        seen.reports().stream().flatMap(report -> shownBy(report, voters).stream()))
                .toList();
    }

    /** Why the spec would stop the Raft group that was found; empty if it would not. */
    public Optional<String> problem() {
        int wanted = model.spec().consensus().recoveryGeneration();
        int reached = reachedGeneration();
        return reached <= recoveryGeneration()
                ? Optional.empty()
                : Optional.of("spec.consensus.recoveryGeneration is " + wanted
                        + ", but the cluster of this name has already reached " + reached
                        + " and it cannot be lowered: set it to " + reached);
    }

    /**
     * Where the roll-out continues; empty if the cluster is new.
     *
     * @param hasVolumes whether a member has a volume already; asked only if nothing else is left
     */
    public Optional<Decision> resume(RingRiftCluster cluster, BooleanSupplier hasVolumes, Instant now) {
        var resumption = new Resumption(RolloutPlanner.request(cluster, model, seen, Optional.empty()), now);
        if (!shown.isEmpty()) {
            return Optional.of(resumption.from(shown));
        }
        if (seen.readyPods() > 0) {
            return Optional.of(resumption.atTarget("its pods are already running and their agents do not answer"));
        }
        // A volume keeps a Raft log, but no stage.
        boolean raft = model.spec().modesAt(model.spec().stage()).raftEnabled();
        return raft && model.spec().storage() != null && hasVolumes.getAsBoolean()
                ? Optional.of(resumption.atTarget("its volumes already exist"))
                : Optional.empty();
    }

    /** What is known of the replicated state, so that a restore without its volumes is reported; null if nothing. */
    public ReplicatedStateStatus state(Instant now) {
        int recovery = recoveryGeneration();
        if (model.state() != null) {
            return model.state().withRecoveryGeneration(recovery);
        }
        return stored.stream()
                .flatMap(config -> config.stateGroup().stream())
                .filter(group -> recoveryGeneration(group).equals(Optional.of((long) recovery)))
                .findFirst()
                .map(group -> new ReplicatedStateStatus(group, null, now.toString(), recovery, null))
                .orElseGet(() -> recovery > model.recoveryGeneration()
                                || stored.stream().anyMatch(RuntimeConfig::tellsOfEarlierState)
                        ? ReplicatedStateStatus.empty(recovery)
                        : null);
    }

    /** Where the operator raises the generation itself, no manifest has the number. */
    private int recoveryGeneration() {
        return Math.max(model.recoveryGeneration(), model.ephemeralState() ? reachedGeneration() : 0);
    }

    private int reachedGeneration() {
        return Math.clamp(
                shown.stream()
                        .mapToLong(RunningConfig::recoveryGeneration)
                        .max()
                        .orElse(0),
                0,
                Integer.MAX_VALUE);
    }

    private Optional<RunningConfig> shownBy(RuntimeConfig config) {
        return config.modes()
                .map(modes -> new RunningConfig(
                        "ConfigMap " + model.runtimeConfigMap(),
                        config.generation(),
                        modes,
                        config.voters(),
                        config.recoveryGeneration()));
    }

    private static Optional<RunningConfig> shownBy(AgentReport report, List<String> voters) {
        long recovery = report.raft()
                .flatMap(AgentReport.RaftPeer::group)
                .flatMap(Remains::recoveryGeneration)
                .orElse(0L);
        return RolloutPlanner.modes(report.modes())
                .map(modes -> new RunningConfig(
                        "the agent of " + report.nodeId(), report.generation().orElse(0), modes, voters, recovery));
    }

    private static Optional<Long> recoveryGeneration(String group) {
        return Optional.of(GROUP.matcher(group)).filter(Matcher::matches).map(id -> Long.parseLong(id.group(1)) - 1);
    }
}
