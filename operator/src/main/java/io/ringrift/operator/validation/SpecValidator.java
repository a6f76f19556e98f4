package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.Quantity;
import io.ringrift.operator.api.BackupSpec;
import io.ringrift.operator.api.ConsensusSpec;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.HooksSpec;
import io.ringrift.operator.api.KeepSpec;
import io.ringrift.operator.api.LeaderNeeds;
import io.ringrift.operator.api.MembershipSpec;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.OutputSpec;
import io.ringrift.operator.api.OutsideSpec;
import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RolloutSpec;
import io.ringrift.operator.api.UpdateStrategySpec;
import io.ringrift.operator.api.WorkloadRef;
import io.ringrift.operator.workload.AgentMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The API server's rules once more, for resources that got past them: stored under an older CRD, or where somebody has
 * edited the CRD. Beyond them it checks what only the operator knows: the names that are its own in a pod.
 *
 * <p>Rules that compare with the resource before its change (what can never change) are the API server's alone.
 */
public final class SpecValidator {

    private static final Pattern NAME = Pattern.compile("[a-z]([-a-z0-9]*[a-z0-9])?");
    private static final Pattern STEP = Pattern.compile("[1-9][0-9]{0,3}|[1-9][0-9]?%|100%");
    private static final Pattern HOOK = Pattern.compile(HooksSpec.URL_PATTERN);
    private static final Duration LONGEST_AGENT_TIME = Duration.ofMinutes(10);
    private static final int MOST_REPLICAS = 1000;

    private final List<String> problems = new ArrayList<>();

    SpecValidator() {}

    List<String> found() {
        return List.copyOf(problems);
    }

    /**
     * Everything that is wrong with a resource.
     *
     * @return a sentence for each problem that names the field, its value and what is allowed; empty: nothing is wrong
     */
    public static List<String> problems(RingRiftCluster cluster) {
        var validator = new SpecValidator();
        validator.name(cluster.getMetadata().getName());
        RingRiftClusterSpec spec = cluster.getSpec();
        if (spec == null) {
            validator.problems.add("spec is missing: at least spec.stage is needed");
        } else {
            validator.spec(cluster, spec);
        }
        return validator.found();
    }

    private void spec(RingRiftCluster cluster, RingRiftClusterSpec spec) {
        range("spec.stage", spec.stage(), 0, Modes.LAST_STAGE);
        range("spec.replicas", spec.replicas(), 0, MOST_REPLICAS);
        require(
                spec.template() == null || spec.workloadRef() == null,
                "spec.template and spec.workloadRef are both set: set one of them");
        require(
                spec.storage() == null || spec.workloadRef() == null,
                "spec.storage and spec.workloadRef are both set: to use a volume of that StatefulSet,"
                        + " set spec.workloadRef.stateVolume");
        require(
                spec.takeOverDisksOf() == null || spec.persistsState(),
                "spec.takeOverDisksOf is set and spec.storage is not: remove it, since there are no volumes");
        workloadRef(spec.workloadRef());
        membership(spec.membership());
        consensus(cluster, spec);
        storage(spec);
        rollout(spec.rollout());
        work(spec);
        updateStrategy(spec);
        backup(spec.backup());
        ports(spec.ports());
        outside(spec);
        memory(spec);
        problems.addAll(MetadataValidator.problems(spec));
        problems.addAll(TemplateValidator.problems(spec.template()));
        problems.addAll(ClaimTemplateValidator.problems(spec));
    }

    private void memory(RingRiftClusterSpec spec) {
        boolean raft = spec.stage() != null
                && spec.modesAt(Math.clamp(spec.stage(), 0, Modes.LAST_STAGE)).raftEnabled();
        long least = raft ? AgentMemory.LEAST_WITH_RAFT : AgentMemory.LEAST;
        AgentMemory.limit(spec.agent())
                .ifPresent(limit -> require(
                        limit >= least,
                        "spec.agent.resources.limits.memory is "
                                + spec.agent().resources().getLimits().get("memory")
                                + (raft ? ": with Raft an agent" : ": an agent") + " needs at least " + least
                                + "Mi; give voters 128Mi or more"));
    }

    private void workloadRef(WorkloadRef reference) {
        if (reference == null) {
            return;
        }
        require(
                "StatefulSet".equals(reference.kind()),
                "spec.workloadRef.kind is " + reference.kind() + ": it must be StatefulSet");
        require(
                reference.name() != null && !reference.name().isBlank(),
                "spec.workloadRef.name is missing: it must name a StatefulSet of the same namespace");
    }

    void name(String name) {
        require(
                name.length() <= RingRiftCluster.MAX_NAME_LENGTH
                        && NAME.matcher(name).matches(),
                "metadata.name is " + name + ": it must be at most " + RingRiftCluster.MAX_NAME_LENGTH
                        + " lower-case letters, digits and hyphens, and begin with a letter");
    }

    private void membership(MembershipSpec spec) {
        String path = "spec.membership";
        var swim = spec.swim();
        agentTime(path + ".swim.pingInterval", swim.pingInterval());
        range(path + ".swim.pingRequestGroupSize", swim.pingRequestGroupSize(), 1, 10);
        range(path + ".swim.maxTransmissions", swim.maxTransmissions(), 1, 100);
        ascending(
                "the times of spec.membership.swim (unset: the profile's)",
                time(
                        path + ".swim.suspicionTimeout",
                        swim.suspicionTimeout() == null ? spec.profile().suspicionTimeout() : swim.suspicionTimeout()),
                time(
                        path + ".swim.failureTimeout",
                        swim.failureTimeout() == null ? spec.profile().failureTimeout() : swim.failureTimeout()));
        ascending(
                "the times of spec.membership.http",
                time(path + ".http.pollInterval", spec.http().pollInterval()),
                time(path + ".http.suspectAfter", spec.http().suspectAfter()),
                time(path + ".http.failedAfter", spec.http().failedAfter()));
    }

    private void consensus(RingRiftCluster cluster, RingRiftClusterSpec spec) {
        ConsensusSpec consensus = spec.consensus();
        Integer voters = consensus.voters();
        List<String> names = consensus.voterNames();
        require(
                spec.awaitReadiness() || consensus.leaderNeeds() != LeaderNeeds.READY_WORKLOAD,
                "spec.consensus.leaderNeeds is ReadyWorkload and spec.awaitReadiness is false: no standby would be"
                        + " ready to take over; use RunningWorkload");
        if (voters != null) {
            // How many pods a workload of somebody else has is not ours to say.
            boolean enough = spec.workloadRef() != null || spec.replicas() == 0 || voters <= spec.replicas();
            require(
                    voters % 2 == 1 && voters > 0 && enough,
                    "spec.consensus.voters is " + voters + ": it must be odd and at most spec.replicas ("
                            + spec.replicas() + ")");
            require(
                    names.isEmpty() || names.size() == voters,
                    "spec.consensus.voters is " + voters + " and spec.consensus.voterNames names " + names.size()
                            + ": remove one of them");
        }
        require(
                names.isEmpty() || names.size() % 2 == 1,
                "spec.consensus.voterNames names " + names.size() + " members: it must be an odd number");
        require(
                names.stream().distinct().count() == names.size(),
                "spec.consensus.voterNames names a member twice: " + String.join(", ", names));
        if (spec.replicas() >= 1 && spec.replicas() <= MOST_REPLICAS) {
            List<String> members = cluster.memberNames();
            names.stream()
                    .filter(name -> !members.contains(name))
                    .forEach(name -> problems.add(
                            "spec.consensus.voterNames names " + name + ", which is not a member: members are "
                                    + members.getFirst() + " to " + members.getLast()));
        }
        require(
                consensus.recoveryGeneration() >= 0,
                "spec.consensus.recoveryGeneration is " + consensus.recoveryGeneration() + ": it must be at least 0");
        Long floor = consensus.fenceFloor();
        require(
                floor == null || (floor >= 0 && floor <= ConsensusSpec.MAX_FENCE_FLOOR),
                "spec.consensus.fenceFloor is " + floor + ": it must be from 0 to " + ConsensusSpec.MAX_FENCE_FLOOR);
    }

    private void storage(RingRiftClusterSpec spec) {
        if (spec.storage() == null) {
            return;
        }
        String size = spec.storage().size();
        try {
            require(
                    size != null
                            && Quantity.getAmountInBytes(new Quantity(size)).signum() > 0,
                    "spec.storage.size is " + size + ": it must be greater than 0, such as 4Gi");
        } catch (IllegalArgumentException e) {
            problems.add("spec.storage.size is " + size + ": it must be a quantity, such as 4Gi");
        }
    }

    private void rollout(RolloutSpec spec) {
        time("spec.rollout.soak", spec.soak(), Duration.ZERO, Duration.ofDays(30));
        time("spec.rollout.returnWithin", spec.knownReturnWithin(), Duration.ZERO, Duration.ofDays(30));
        Optional<Duration> verify = time("spec.rollout.verify", spec.verify(), Duration.ZERO, Duration.ofDays(1));
        Optional<Duration> deadline = time(
                "spec.rollout.progressDeadline", spec.progressDeadline(), Duration.ofMillis(1), Duration.ofDays(1));
        ascending("spec.rollout.verify and spec.rollout.progressDeadline", verify, deadline);
        require(!spec.steps().isEmpty(), "spec.rollout.steps is empty: at least one step is needed, such as 100%");
        spec.steps().stream()
                .filter(step -> !STEP.matcher(step).matches())
                .forEach(step -> problems.add("spec.rollout.steps contains " + step
                        + ": a step is a number of pods such as 1, or a percentage from 1% to 100%"));
        require(
                spec.knownMaxIncidents() >= 0 && spec.knownMaxIncidents() <= RolloutSpec.MOST_INCIDENTS,
                "spec.rollout.maxIncidents is " + spec.maxIncidents() + ": it must be from 0 to "
                        + RolloutSpec.MOST_INCIDENTS);
        hook("spec.rollout.hooks.gate", spec.knownHooks().gate());
        hook("spec.rollout.hooks.events", spec.knownHooks().events());
    }

    /** Says nothing of the value: it may hold a credential. */
    private void hook(String path, String url) {
        require(
                url == null || HOOK.matcher(url).matches(),
                path + " must be a URL such as https://ci.example.com/gate, without a user name or fragment");
    }

    private void keep(String path, String time) {
        require(time == null || KeepSpec.seconds(time).isPresent(), path + " is " + time + ": it " + KeepSpec.ALLOWED);
    }

    private void work(RingRiftClusterSpec spec) {
        KeepSpec keep = spec.knownWork().keep();
        if (keep != null) {
            keep("spec.work.keep.completed", keep.completed());
            keep("spec.work.keep.failed", keep.failed());
        }
        OutputSpec output = spec.knownWork().output();
        if (output != null && output.size() != null) {
            require(
                    output.sizeBytes().isPresent(),
                    "spec.work.output.size is " + output.size()
                            + ": it must be a quantity from 0 to 1Ti, such as 256Mi");
        }
        String finishWithin = spec.knownWork().finishWithin();
        if (finishWithin != null) {
            time("spec.work.finishWithin", finishWithin, Duration.ZERO, Duration.ofDays(30));
            require(
                    spec.workloadRef() == null,
                    "spec.work.finishWithin and spec.workloadRef are both set: remove finishWithin, because the owner of"
                            + " that workload replaces and removes its pods");
        }
    }

    private void updateStrategy(RingRiftClusterSpec spec) {
        require(
                spec.updateStrategy() == null || spec.workloadRef() == null,
                "spec.updateStrategy and spec.workloadRef are both set: remove updateStrategy, because that"
                        + " StatefulSet replaces its pods by its own");
        UpdateStrategySpec strategy = spec.knownUpdateStrategy();
        String limit = strategy.maxUnavailable();
        require(
                limit == null || STEP.matcher(limit).matches(),
                "spec.updateStrategy.maxUnavailable is " + limit
                        + ": it must be a number of pods from 1 to 9999, or a percentage from 1% to 100%");
        range(
                "spec.updateStrategy.minReadySeconds",
                strategy.minReadySeconds(),
                0,
                UpdateStrategySpec.MAX_MIN_READY_SECONDS);
    }

    private void backup(BackupSpec spec) {
        if (spec == null) {
            return;
        }
        require(
                spec.schedule() != null && spec.schedule().matches(BackupSpec.SCHEDULE_PATTERN),
                "spec.backup.schedule is " + spec.schedule() + ": it must have " + BackupSpec.SCHEDULE_ALLOWED);
        range("spec.backup.keep", spec.keep(), 1, BackupSpec.MAX_KEEP);
        require(
                spec.claimName() != null,
                "spec.backup.claimName is missing: it must name a PersistentVolumeClaim of the same namespace");
    }

    private void ports(PortsSpec ports) {
        range("spec.ports.http", ports.http(), 1, 65_535);
        range("spec.ports.swim", ports.swim(), 1, 65_535);
        range("spec.ports.raft", ports.raft(), 1, 65_535);
        require(
                !ports.http().equals(ports.swim())
                        && !ports.http().equals(ports.raft())
                        && !ports.swim().equals(ports.raft()),
                "spec.ports has http " + ports.http() + ", swim " + ports.swim() + " and raft " + ports.raft()
                        + ": they must differ");
    }

    private void outside(RingRiftClusterSpec spec) {
        OutsideSpec outside = spec.outside();
        if (outside == null) {
            return;
        }
        require(
                spec.security().tls(),
                "spec.outside is set and spec.security.tls is false: the outside port needs TLS");
        range("spec.outside.port", outside.port(), 1, 65_535);
        require(
                !List.of(spec.ports().http(), spec.ports().raft()).contains(outside.port()),
                "spec.outside.port is " + outside.port() + ": it must differ from spec.ports.http and spec.ports.raft");
        outside.hostNames()
                .forEach(name -> require(
                        OutsideSpec.isHostName(name),
                        "spec.outside.hostNames has " + name
                                + ": it must be a lower-case DNS name or an IPv4 address, without scheme or port"));
    }

    private void agentTime(String path, String text) {
        if (text != null) {
            time(path, text);
        }
    }

    /** A time of the agents: greater than 0 and at most 10 minutes. */
    private Optional<Duration> time(String path, String text) {
        return time(path, text, Duration.ofNanos(1), LONGEST_AGENT_TIME);
    }

    Optional<Duration> time(String path, String text, Duration shortest, Duration longest) {
        try {
            Duration time = Durations.parse(text);
            if (time.compareTo(shortest) >= 0 && time.compareTo(longest) <= 0) {
                return Optional.of(time);
            }
            String lower = shortest.isZero() ? "at least 0" : "greater than 0";
            problems.add(path + " is " + text + ": it must be " + lower + " and at most " + longest.toMinutes() + "m");
        } catch (IllegalArgumentException e) {
            problems.add(path + ": " + e.getMessage());
        }
        return Optional.empty();
    }

    /** Each less than the next; those that are no times at all have been reported already. */
    @SafeVarargs
    private void ascending(String what, Optional<Duration>... times) {
        for (int i = 1; i < times.length; i++) {
            var earlier = times[i - 1];
            var later = times[i];
            if (earlier.isPresent() && later.isPresent() && earlier.get().compareTo(later.get()) >= 0) {
                problems.add(
                        what + " must be in increasing order: " + earlier.get().toMillis() + " ms is not less than "
                                + later.get().toMillis() + " ms");
            }
        }
    }

    void range(String path, Integer value, int least, int most) {
        require(
                value == null || (value >= least && value <= most),
                path + " is " + value + ": it must be from " + least + " to " + most);
    }

    void require(boolean holds, String problem) {
        if (!holds) {
            problems.add(problem);
        }
    }
}
