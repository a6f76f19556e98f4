package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.Release;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.observation.SuspendedWork;
import io.ringrift.operator.podupdate.Standings;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What an operator acts on: a StatefulSet's pods, their agents, Raft's logs and running jobs. */
final class SimulatedCluster {
    private static final String GROUP = "1-simulated";

    final Map<String, Pod> pods = new TreeMap<>();
    final Map<String, Job> jobs = new TreeMap<>();

    /** The members whose disk has Raft's log. */
    final Set<String> logs = new TreeSet<>();

    /** The voters that remember who held work, which a restart of the agent ends. */
    final Set<String> remembering = new HashSet<>();

    /** The group as each log names it. A voter that is removed does not learn that. */
    private final Map<String, Set<String>> groupOnDisk = new HashMap<>();

    /** The members that run a Raft peer. Only a configured voter starts one, which is all that released agents ensure. */
    private final Set<String> peers = new TreeSet<>();

    /** The members whose next pod finds no node. */
    final Set<String> unschedulable = new TreeSet<>();

    /** The members whose node has died. Their pods keep their last status, and never end. */
    final Set<String> onDeadNode = new TreeSet<>();

    /** The nodes that Kubernetes has found dead. */
    final Set<String> silentNodes = new TreeSet<>();

    long epoch = 7;
    Set<String> group = new TreeSet<>();

    String groupId = GROUP;
    Optional<StatefulSet> workload = Optional.empty();
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    boolean written = true;
    Optional<SimulatedStatefulSet> adopted = Optional.empty();
    /** Kubelets before 1.32 do not restart a running sidecar for a new image. */
    boolean oldKubelets;

    boolean oneNode;
    /** A webhook puts this before the agent's image of each new pod. */
    String mirror = "";

    /** How long a workload takes to turn ready. Its agent answers before that. */
    Duration startup = Duration.ZERO;

    /** Workloads with these images fail their readiness probe. */
    final Set<String> unreadyImages = new HashSet<>();

    /** The member that leadership was last handed to. */
    Optional<String> successor = Optional.empty();

    private final boolean volumes;
    final Map<String, Running> agents = new HashMap<>();
    private Map<String, HeldWork> heldWhenStopped = Map.of();
    private int created;

    /** A job holds its work item until it has ended and the queue is on. */
    record Job(String id, Instant since, Instant ends) {}

    record Running(long generation, Modes modes, List<String> voters) {}

    /** The version that the agent of an image reports. */
    Function<String, Optional<Release>> releases = any -> Optional.of(Release.CURRENT);

    SimulatedCluster(boolean volumes) {
        this.volumes = volumes;
    }

    void configure(String member, Running configuration) {
        if (runs(member)) {
            boolean continues = runsPeer(member) && group.contains(member);
            agents.put(member, configuration);
            if (runsRaft(member) && (continues || configuration.voters().contains(member))) {
                peers.add(member);
            } else {
                peers.remove(member);
            }
        }
    }

    /** Five seconds pass, in which pods come and go, Raft copies its log, and results are reported. */
    void pass() {
        now = now.plusSeconds(5);
        pods.values()
                .removeIf(pod -> pod.isMarkedForDeletion()
                        && !onDeadNode.contains(pod.getMetadata().getName()));
        if (pods.isEmpty() && logs.isEmpty()) {
            group.clear();
        }
        workload.ifPresent(set -> {
            for (int ordinal = 0; ordinal < set.getSpec().getReplicas(); ordinal++) {
                pods.computeIfAbsent(
                        "demo-" + ordinal,
                        name -> unschedulable.contains(name)
                                ? null
                                : pod(name, set.getSpec().getTemplate()));
            }
        });
        adopted.ifPresent(set -> set.control(this));
        replicate();
        alive().stream()
                .filter(member -> !onDeadNode.contains(member))
                .forEach(member -> setReady(pods.get(member), adopted.isPresent() ? isReady(member) : runs(member)));
        if (queueIsOn()) {
            jobs.values().removeIf(job -> !job.ends().isAfter(now));
            heldWhenStopped = held();
        }
    }

    /** Raft also works between an observation and the configuration that follows from it. */
    void replicate() {
        Optional<Set<String>> wanted = agents.values().stream()
                .filter(agent -> agent.modes().raftEnabled())
                .findFirst()
                .map(agent -> new TreeSet<>(agent.voters()));
        if (group.isEmpty() && wanted.isPresent() && wanted.get().stream().allMatch(this::runsRaft)) {
            group = wanted.get();
            logs.addAll(group);
        }
        if (raftLeader().isPresent()) {
            changeOneVoter(wanted.orElseThrow());
            group.stream().filter(this::runsPeer).filter(logs::contains).forEach(voter -> {
                remembering.add(voter);
                groupOnDisk.put(voter, Set.copyOf(group));
            });
        }
    }

    private void changeOneVoter(Set<String> wanted) {
        Optional<String> newcomer = wanted.stream()
                .filter(voter -> runsPeer(voter) && !(group.contains(voter) && logs.contains(voter)))
                .findFirst();
        if (newcomer.isPresent()) {
            group.add(newcomer.get());
            logs.add(newcomer.get());
        } else if (wanted.stream().allMatch(this::runsPeer)) {
            group.stream()
                    .filter(voter -> !wanted.contains(voter))
                    .min(Comparator.comparing(voter -> runsPeer(voter) && logs.contains(voter)))
                    .ifPresent(group::remove);
        }
    }

    void start(String worker, Duration length) {
        jobs.put(worker, new Job("job-" + created++, now, now.plus(length)));
        heldWhenStopped = held();
    }

    /** A voter without a volume leaves a running group before it ends. */
    void delete(String member) {
        if (!volumes && raftLeader().isPresent() && group.size() > 1) {
            group.remove(member);
        }
        if (!volumes) {
            logs.remove(member);
            groupOnDisk.remove(member);
        }
        pods.put(
                member,
                new PodBuilder(pods.get(member))
                        .editMetadata()
                        .withDeletionTimestamp(now.toString())
                        .endMetadata()
                        .build());
        agents.remove(member);
        remembering.remove(member);
        jobs.remove(member);
    }

    void crash(String member, String node) {
        pods.get(member).getSpec().setNodeName(node);
        onDeadNode.add(member);
        agents.remove(member);
        remembering.remove(member);
    }

    void setImage(String member, String image, Map<String, String> annotations) {
        Pod pod = pods.get(member);
        pod.getMetadata().getAnnotations().putAll(annotations);
        agent(pod).setImage(image);
        if (!oldKubelets || !runs(member)) {
            restartAgent(member);
        }
    }

    void restartAgent(String member) {
        Pod pod = pods.get(member);
        startAgent(
                pod,
                PodObservation.of(pod).agentRan()
                        ? pod.getStatus().getInitContainerStatuses().getFirst().getRestartCount()
                        : -1);
        remembering.remove(member);
        if (!runs(member)) {
            agents.remove(member);
        }
    }

    void assertStateCanComeBack() {
        long copies = group.stream()
                .filter(logs::contains)
                .filter(voter -> volumes ? isWanted(voter) : isAlive(voter))
                .count();
        assertThat(group.isEmpty() || 2 * copies > group.size())
                .as("group %s with logs at %s and the pods %s", group, logs, pods.keySet())
                .isTrue();
    }

    boolean hasIrreplaceableCopy(String member) {
        return !volumes
                && group.contains(member)
                && logs.contains(member)
                && group.stream().noneMatch(this::runsRaft);
    }

    void assertMajorityWithout(String member) {
        assertMembersElectWithout(member);
        List<String> voters =
                queueIsOn() && runsRaft(member) ? agents.get(member).voters() : List.of();
        if (voters.size() >= 3 && voters.contains(member)) {
            assertThat(voters)
                    .as("the working voters without %s", member)
                    .filteredOn(voter -> !voter.equals(member) && runsRaft(voter) && logs.contains(voter))
                    .hasSizeGreaterThan(voters.size() / 2);
        }
    }

    /** Unless all agents run the mode raft, a leader needs the promises of most members. */
    private void assertMembersElectWithout(String member) {
        int members = workload.map(set -> set.getSpec().getReplicas()).orElse(0);
        boolean needed =
                agents.values().stream().anyMatch(agent -> agent.modes().consensus() != ConsensusMode.RAFT);
        if (needed && members >= 3 && runs(member)) {
            assertThat(running().size())
                    .as("%s goes, and only %s of %d members run", member, running(), members)
                    .isNotEqualTo(members / 2 + 1);
        }
    }

    /** Whether Kubernetes sends requests to the pod, and counts it in a budget. */
    boolean serves(String member) {
        return isAlive(member) && Readiness.isPodReady(pods.get(member));
    }

    List<String> serving() {
        return pods.keySet().stream().filter(this::serves).toList();
    }

    private boolean isWorkloadReady(Pod pod) {
        return !now.isBefore(Instant.parse(pod.getStatus().getStartTime()).plus(startup))
                && pod.getSpec().getContainers().stream()
                        .map(Container::getImage)
                        .noneMatch(unreadyImages::contains);
    }

    private Optional<String> leaderAmong(List<String> candidates) {
        return successor
                .filter(candidates::contains)
                .or(() -> candidates.stream().findFirst());
    }

    boolean isWanted(String member) {
        int replicas = workload.orElseThrow().getSpec().getReplicas();
        // A stop keeps every volume, and the start is checked for its voters.
        return replicas == 0 || ordinal(member) < replicas;
    }

    static int ordinal(String member) {
        return Integer.parseInt(member.substring(member.indexOf('-') + 1));
    }

    boolean isAlive(String member) {
        return pods.containsKey(member) && !pods.get(member).isMarkedForDeletion();
    }

    List<String> alive() {
        return pods.keySet().stream().filter(this::isAlive).toList();
    }

    boolean runs(String member) {
        return isAlive(member)
                && !onDeadNode.contains(member)
                && pods.get(member)
                        .getStatus()
                        .getInitContainerStatuses()
                        .getFirst()
                        .getReady();
    }

    /** A voter that runs Raft is ready once it has the log. */
    boolean isReady(String member) {
        return runs(member)
                && agents.containsKey(member)
                && (logs.contains(member)
                        || !runsRaft(member)
                        || !agents.get(member).voters().contains(member));
    }

    List<String> running() {
        return pods.keySet().stream().filter(this::runs).toList();
    }

    List<String> images() {
        return pods.values().stream().map(pod -> agent(pod).getImage()).toList();
    }

    private static Container agent(Pod pod) {
        return PodAgent.in(pod.getSpec()).orElseThrow();
    }

    private boolean runsRaft(String member) {
        return agents.containsKey(member) && agents.get(member).modes().raftEnabled();
    }

    private boolean runsPeer(String member) {
        return runsRaft(member) && peers.contains(member);
    }

    private Optional<String> raftLeader() {
        List<String> running =
                group.stream().filter(this::runsPeer).filter(logs::contains).toList();
        return leaderAmong(running).filter(any -> 2 * running.size() > group.size());
    }

    boolean queueIsOn() {
        return raftLeader()
                .filter(leader -> agents.get(leader).modes().consensus() != ConsensusMode.BULLY)
                .isPresent();
    }

    QueueObservation queue(Map<String, String> cordons) {
        if (!queueIsOn()) {
            return new QueueObservation.Off();
        }
        return new QueueObservation.Read(
                new Demand(0, jobs.size(), 0),
                held(),
                cordons.keySet().stream().collect(Collectors.toMap(pod -> pod, pod -> Duration.ofMinutes(2))),
                Set.of(),
                Set.copyOf(cordons.values()));
    }

    List<SuspendedWork> suspendedWork() {
        return remembering.stream()
                .filter(voter -> !queueIsOn() && group.contains(voter))
                .map(voter -> new SuspendedWork(100, 7, heldWhenStopped))
                .toList();
    }

    private Map<String, HeldWork> held() {
        return jobs.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        job -> new HeldWork(
                                1, job.getValue().id(), job.getValue().since())));
    }

    Standings standings() {
        return new Standings(
                raftLeader().isPresent() ? OptionalLong.of(100) : OptionalLong.empty(),
                group.stream()
                        .filter(voter -> runsPeer(voter) && logs.contains(voter))
                        .collect(Collectors.toMap(voter -> voter, voter -> 100L)),
                raftLeader().isPresent() ? group : Set.of());
    }

    Optional<AgentReport> report(String member) {
        Running agent = agents.get(member);
        if (agent == null) {
            return Optional.empty();
        }
        Modes modes = agent.modes();
        boolean byRaft = modes.consensus() != ConsensusMode.BULLY && queueIsOn();
        String leader = (byRaft ? raftLeader() : leaderAmong(running())).orElseThrow();
        Map<String, String> view = running().stream().collect(Collectors.toMap(pod -> pod, pod -> "ALIVE"));
        return Optional.of(Reports.of(member, agent.generation(), leader, epoch, view)
                .with()
                .modes(new AgentReport.AgentModes(
                        modes.swimEnabled(),
                        modes.membership().token(),
                        modes.raftEnabled(),
                        modes.consensus().token()))
                .release(releases.apply(agent(pods.get(member)).getImage()))
                .source(Optional.of(byRaft ? "raft" : "bully"))
                .raft(Optional.of(peer(member)).filter(any -> modes.raftEnabled()))
                .build());
    }

    private AgentReport.RaftPeer peer(String member) {
        boolean votes = runsPeer(member) && logs.contains(member);
        Set<String> configured = Set.copyOf(agents.get(member).voters());
        Set<String> known = votes ? groupOnDisk.getOrDefault(member, group) : configured;
        OptionalLong index = votes ? OptionalLong.of(0) : OptionalLong.empty();
        return Reports.peer(raftLeader().orElse(null), 1, known.toArray(String[]::new))
                .with()
                .available(
                        raftLeader().isPresent() && (runsPeer(member) ? votes && group.contains(member) : queueIsOn()))
                .commitIndex(index)
                .appliedIndex(index)
                .group(Optional.of(groupId).filter(any -> votes))
                .holdsState(votes && written)
                .dataLost(votes
                        && raftLeader().isEmpty()
                        && 2
                                        * group.stream()
                                                .filter(voter -> runsPeer(voter) && !logs.contains(voter))
                                                .count()
                                >= group.size())
                .entries(64)
                .build();
    }

    Pod pod(String name, PodTemplateSpec template) {
        Pod pod = new PodBuilder()
                .withNewMetadataLike(template.getMetadata())
                .withName(name)
                .withUid("uid-" + created++)
                .withCreationTimestamp(now.toString())
                .addToLabels("statefulset.kubernetes.io/pod-name", name)
                .endMetadata()
                .withNewSpecLike(template.getSpec())
                .withNodeName(oneNode ? "node" : "node-" + name)
                .endSpec()
                .withNewStatus()
                .withPodIP("10.0.0.1")
                .withStartTime(now.toString())
                .endStatus()
                .build();
        agent(pod).setImage(mirror + agent(pod).getImage());
        startAgent(pod, -1);
        return pod;
    }

    /**
     * An image with "wrong" in its name cannot be pulled.
     *
     * @param restarts -1 if the agent has never run
     */
    private void startAgent(Pod pod, int restarts) {
        boolean starts = !agent(pod).getImage().contains("wrong");
        var status = new ContainerStatusBuilder()
                .withName(PodAgent.CONTAINER)
                .withReady(starts)
                .withRestartCount(Math.max(0, restarts + (starts ? 1 : 0)));
        if (starts) {
            status.withNewState().withNewRunning(now.toString()).endState();
        } else {
            status.withNewState().withNewWaiting("not found", "ErrImagePull").endState();
        }
        if (restarts >= 0) {
            status.withNewLastState()
                    .withNewTerminated()
                    .withExitCode(0)
                    .endTerminated()
                    .endLastState();
        }
        pod.getStatus().setInitContainerStatuses(List.of(status.build()));
        setReady(pod, starts);
    }

    private void setReady(Pod pod, boolean isReady) {
        String ready = isReady && isWorkloadReady(pod) ? "True" : "False";
        if (pod.getStatus().getConditions().stream().noneMatch(condition -> ready.equals(condition.getStatus()))) {
            pod.getStatus()
                    .setConditions(List.of(new PodConditionBuilder()
                            .withType("Ready")
                            .withStatus(ready)
                            .withLastTransitionTime(now.toString())
                            .build()));
        }
    }
}
