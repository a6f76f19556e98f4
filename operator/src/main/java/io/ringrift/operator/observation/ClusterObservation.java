package io.ringrift.operator.observation;

import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.observation.AgentReply.Reported;
import java.time.Instant;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster as its pods and agents show it: a pure fold over what was seen.
 *
 * @param members the names of all members that there should be, in order
 * @param pods by name; of members alone
 * @param replies by member; a member that was not asked, for it has no address, is not in it
 * @param missing why members have no pod, where that is known, by member, as a clause
 */
public record ClusterObservation(
        List<String> members,
        Map<String, PodObservation> pods,
        Map<String, AgentReply> replies,
        Map<String, String> missing) {
    /** As long as nobody has asked why members have no pod. */
    public ClusterObservation(List<String> members, Map<String, PodObservation> pods, Map<String, AgentReply> replies) {
        this(members, pods, replies, Map.of());
    }

    public ClusterObservation {
        missing = Map.copyOf(missing);
        members = List.copyOf(members);
        pods = Map.copyOf(pods);
        replies = Map.copyOf(replies);
    }

    /** Reports of members' agents, in the order of the members. */
    public List<AgentReport> reports() {
        return members.stream().flatMap(member -> report(member).stream()).toList();
    }

    /** What that member's agent said, if it did. */
    public Optional<AgentReport> report(String member) {
        return replies.get(member) instanceof Reported reported ? Optional.of(reported.report()) : Optional.empty();
    }

    /**
     * Whether that member's agent runs in a pod that stays, whatever the workload beside it does. One that only the operator cannot reach runs all the
     * same: its kubelet says so.
     */
    public boolean isPresent(String member) {
        PodObservation pod = pods.get(member);
        return pod != null && !pod.leaving() && (pod.ready() || report(member).isPresent());
    }

    /** Members whose pod is there. */
    public int podCount() {
        return (int) members.stream().filter(pods::containsKey).count();
    }

    /** Members whose pod is ready. */
    public int readyPods() {
        return (int) members.stream()
                .filter(member -> pods.containsKey(member) && pods.get(member).ready())
                .count();
    }

    /** Members whose pod is there and not ready. */
    public Set<String> unreadyPods() {
        return pods.values().stream()
                .filter(pod -> !pod.ready())
                .map(PodObservation::name)
                .collect(Collectors.toSet());
    }

    /** Members whose pod is ready though their agent does not answer. */
    public List<String> silent() {
        return members.stream()
                .filter(member -> replies.get(member) instanceof AgentReply.Silent silent
                        && !silent.whileUnready()
                        && pods.containsKey(member)
                        && pods.get(member).ready())
                .toList();
    }

    /**
     * Members that cannot be reached, each with the reason as a clause. One whose pod is ready is none of them, though its agent may be
     * silent: it works, and only does not answer the operator.
     */
    public Map<String, String> absent() {
        Map<String, String> absent = new TreeMap<>();
        members.stream()
                .filter(member -> report(member).isEmpty())
                .forEach(member -> absence(member).ifPresent(reason -> absent.put(member, reason)));
        return absent;
    }

    private Optional<String> absence(String member) {
        PodObservation pod = pods.get(member);
        if (pod == null) {
            return Optional.of(missing.getOrDefault(member, "has no pod with an agent"));
        }
        if (pod.leaving()) {
            return pod.trouble().or(() -> Optional.of("its pod is terminating"));
        }
        return pod.ready()
                ? Optional.empty()
                : pod.trouble().or(() -> Optional.of("its pod is not ready and its agent does not answer"));
    }

    /** Whether a pod has a node, and its agent does not answer. The agent of a ready pod must have been asked. */
    public boolean mayHaveDeadNode() {
        return pods.values().stream()
                .filter(pod -> !pod.ready() || replies.containsKey(pod.name()))
                .anyMatch(pod -> pod.node().isPresent() && report(pod.name()).isEmpty());
    }

    /** Members whose pod Kubernetes cannot make, cannot place or cannot end, as far as that is known. */
    public Set<String> stranded() {
        return members.stream()
                .filter(member -> {
                    PodObservation pod = pods.get(member);
                    return pod == null
                            ? missing.containsKey(member)
                            : pod.trouble().isPresent()
                                    && (pod.leaving() || pod.node().isEmpty());
                })
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Why pods do not come or do not start, by member, as a clause; of those alone of whom something is known. */
    public Map<String, String> troubles() {
        Map<String, String> troubles = new TreeMap<>(missing);
        troubles.keySet().removeAll(pods.keySet());
        pods.forEach((member, pod) -> pod.trouble().ifPresent(trouble -> troubles.put(member, trouble)));
        return troubles;
    }

    /** What pods that are not ready wait for, by member, as a clause. Every start passes through such words, so they are no trouble. */
    public Map<String, String> unready() {
        Map<String, String> unready = new TreeMap<>();
        pods.forEach((member, pod) -> pod.waitsFor().ifPresent(words -> unready.put(member, words)));
        return unready;
    }

    /** The highest configuration generation that any agent knows of; 0: none. */
    public long highestGeneration() {
        return reports().stream()
                .flatMap(report -> Stream.of(
                        report.generation(),
                        report.refused().map(AgentReport.Refusal::generation).orElse(report.generation())))
                .mapToLong(generation -> generation.orElse(0))
                .max()
                .orElse(0);
    }

    /** The member that has the {@link #leadership}; empty: nobody leads, or nobody reports. */
    public Optional<String> leader() {
        return leadership().flatMap(ObservedLeadership::leader);
    }

    /** The leadership that holds: of those that agents report the one with the highest epoch. Empty: nobody reports. */
    public Optional<ObservedLeadership> leadership() {
        Optional<AgentReport> highest = reports().stream()
                .max(Comparator.comparingLong(AgentReport::epoch)
                        .thenComparing(report -> report.leader().isPresent())
                        .thenComparing(report -> report.leader().orElse("")));
        return highest.map(report -> new ObservedLeadership(report.leader(), report.epoch(), report.source()));
    }

    /** Raft's highest term that an agent reports; 0 while Raft is off. */
    public long term() {
        return raft().mapToLong(AgentReport.RaftPeer::term).max().orElse(0);
    }

    /** Who votes in Raft, as most of its peers know it, in order; empty while Raft is off. */
    public List<String> voters() {
        return mostVoted(
                        raft().filter(AgentReport.RaftPeer::available)
                                .map(peer -> String.join(",", new TreeSet<>(peer.voters()))),
                        Comparator.naturalOrder())
                .filter(voters -> !voters.isEmpty())
                .map(voters -> List.of(voters.split(",")))
                .orElse(List.of());
    }

    /** What the agents say that find a majority of Raft's disks gone, by node id. */
    public Map<String, String> dataLoss() {
        Map<String, String> losses = new TreeMap<>();
        reports()
                .forEach(report -> report.raft()
                        .filter(AgentReport.RaftPeer::dataLost)
                        .ifPresent(peer ->
                                losses.put(report.nodeId(), peer.message().orElse(""))));
        return losses;
    }

    /** What the agents say of the room on their disks, by node id; see {@link AgentReport#diskRoom}. */
    public Map<String, String> diskRoom() {
        Map<String, String> rooms = new TreeMap<>();
        reports().forEach(report -> report.diskRoom().ifPresent(room -> rooms.put(report.nodeId(), room)));
        return rooms;
    }

    /** The peer of the leader that Raft elected, under the highest epoch. */
    public Optional<AgentReport.RaftPeer> raftLeader() {
        return reports().stream()
                .filter(AgentReport::leadsByRaft)
                .max(Comparator.comparingLong(AgentReport::epoch))
                .flatMap(AgentReport::raft);
    }

    /** Whether Raft's leader says that nothing was ever written. One without a log cannot tell. */
    public boolean stateIsEmpty() {
        return raftLeader()
                .filter(peer -> peer.group().isPresent() && !peer.holdsState())
                .isPresent();
    }

    /** The members whose pod has no volume for Raft's log, in order. */
    public List<String> withDataInEmptyDir() {
        return members.stream()
                .filter(member -> pods.containsKey(member) && pods.get(member).dataInEmptyDir())
                .toList();
    }

    /** Whether Raft's log outlives every pod. While storage is being added, it does not yet. */
    public boolean isDurable(RingRiftClusterSpec spec) {
        return spec.persistsState() && withDataInEmptyDir().isEmpty();
    }

    /** Which of the voters that answer have no part in Raft though it has a leader, and why, by node id. */
    public Map<String, String> idleVoters() {
        Set<String> voters = raftLeader().map(AgentReport.RaftPeer::voters).orElse(Set.of());
        Map<String, String> idle = new TreeMap<>();
        reports().stream()
                .filter(report -> voters.contains(report.nodeId()))
                .forEach(report -> report.raft()
                        .filter(peer -> !peer.available())
                        .ifPresent(peer ->
                                idle.put(report.nodeId(), peer.message().orElse("its agent reported no reason"))));
        return idle;
    }

    /** Where Raft does not get through between voters whose pods stay. */
    public BrokenLinks brokenLinks() {
        Map<String, RaftLinks> evidence = new TreeMap<>();
        for (AgentReport report : reports()) {
            Optional<AgentReport.RaftPeer> peer = report.raft().filter(any -> isPresent(report.nodeId()));
            peer.flatMap(_ -> report.links()).ifPresent(links -> evidence.put(report.nodeId(), links));
        }
        return BrokenLinks.of(evidence);
    }

    /** The members that hear no other agent, although another one runs. */
    public List<String> isolated() {
        List<AgentReport> reports = reports();
        return reports.size() < 2
                ? List.of()
                : reports.stream()
                        .filter(AgentReport::isAlone)
                        .map(AgentReport::nodeId)
                        .toList();
    }

    /**
     * When the last of the agents started that are not ready, if several have run and none is known to hear another. An
     * agent is not ready until it has heard a peer, and this shows even if it cannot answer the operator.
     */
    public Optional<Instant> unjoinedSince() {
        List<PodObservation> started = members.stream()
                .map(pods::get)
                .filter(pod -> pod != null && pod.agentRan())
                .toList();
        if (started.size() < 2 || !reports().stream().allMatch(AgentReport::isAlone)) {
            return Optional.empty();
        }
        return started.stream().flatMap(pod -> pod.unreadyAgentStart().stream()).max(Instant::compareTo);
    }

    /** Raft groups whose replicated state went with all disks, as agents say that wait for somebody to note it. */
    public Set<String> lostStates() {
        return raft().flatMap(peer -> peer.lostState().stream()).collect(Collectors.toUnmodifiableSet());
    }

    /** From what Raft's group was founded when the recovery generation was raised, for a sentence; empty where it began without state. */
    public Optional<String> recovered(Predicate<AgentReport.RaftPeer> counts) {
        return raft().filter(counts).flatMap(peer -> peer.recovered().stream()).min(Comparator.naturalOrder());
    }

    private Stream<AgentReport.RaftPeer> raft() {
        return reports().stream().flatMap(report -> report.raft().stream());
    }

    /** What most agents say under that aspect; empty where nobody reports. Between equals the lesser word, so that it does not flap. */
    public Optional<String> majority(Function<AgentReport, String> aspect) {
        return mostVoted(reports().stream().map(aspect), Comparator.reverseOrder());
    }

    /** Whether all agents that report hold the same members in the same states. */
    public boolean viewsAgree() {
        return reports().stream().map(AgentReport::viewHash).distinct().count() <= 1;
    }

    /**
     * State by node id of everybody that an agent knows: what most of the agents hold, an agent that reports being a vote
     * for itself. Between equals the worse, so that trouble is not hidden. Agents that share a view are counted, not read one by one.
     */
    public Map<String, String> states() {
        Map<Map<String, String>, Long> views = new IdentityHashMap<>();
        reports().forEach(report -> views.merge(report.view(), 1L, Long::sum));
        Map<String, Map<String, Long>> votes = new TreeMap<>();
        views.forEach((view, holders) -> view.forEach((node, state) ->
                votes.computeIfAbsent(node, any -> new TreeMap<>()).merge(state, holders, Long::sum)));
        Map<String, String> states = new TreeMap<>();
        votes.forEach((node, given) -> mostVoted(given, Comparator.comparing(ClusterObservation::severity))
                .ifPresent(state -> states.put(node, state)));
        return states;
    }

    private static int severity(String state) {
        return switch (state) {
            case "FAILED" -> 3;
            case "SUSPECTED" -> 2;
            case "LEFT" -> 1;
            default -> 0;
        };
    }

    private static Optional<String> mostVoted(Stream<String> votes, Comparator<String> betweenEquals) {
        return mostVoted(
                votes.collect(Collectors.groupingBy(Function.identity(), Collectors.counting())), betweenEquals);
    }

    private static Optional<String> mostVoted(Map<String, Long> counts, Comparator<String> betweenEquals) {
        return counts.entrySet().stream()
                .max(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey(betweenEquals)))
                .map(Map.Entry::getKey);
    }

    /**
     * Who leads.
     *
     * @param leader empty: nobody
     * @param epoch of the leadership, or the highest seen
     * @param source {@code raft} or {@code bully}
     */
    public record ObservedLeadership(Optional<String> leader, long epoch, Optional<String> source) {}
}
