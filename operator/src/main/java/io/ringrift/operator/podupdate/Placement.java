package io.ringrift.operator.podupdate;

import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Where Raft's voters run: two on one node, or in one zone, are lost together. Pure.
 *
 * @param nodes by voter; who is not scheduled is not in it
 * @param zones by voter; whose zone is not known is not in it
 * @param zonesHidden some voters may have a zone that the operator cannot read
 */
public record Placement(Map<String, String> nodes, Map<String, String> zones, boolean zonesHidden) {
    public Placement(Map<String, String> nodes, Map<String, String> zones) {
        this(nodes, zones, false);
    }

    public Placement {
        nodes = Map.copyOf(nodes);
        zones = Map.copyOf(zones);
    }

    /**
     * A node that a voter could move to.
     *
     * @param zone empty where nodes have none
     */
    public record Room(String node, Optional<String> zone) {}

    /** Where those voters run now. */
    public static Placement of(Collection<String> voters, ClusterObservation seen) {
        Map<String, String> nodes = new HashMap<>();
        Map<String, String> zones = new HashMap<>();
        for (String voter : voters) {
            PodObservation pod = seen.pods().get(voter);
            if (pod != null && !pod.leaving()) {
                pod.node().ifPresent(node -> nodes.put(voter, node));
                pod.zone().ifPresent(zone -> zones.put(voter, zone));
            }
        }
        return new Placement(nodes, zones);
    }

    /** The nodes of voters whose zone is not known. A single voter shares nothing, so its zone does not matter. */
    public Set<String> nodesWithoutZone() {
        return nodes.entrySet().stream()
                .filter(voter -> nodes.size() > 1 && !zones.containsKey(voter.getKey()))
                .map(Map.Entry::getValue)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** @param byNode the zones of the nodes that have one; empty if nodes cannot be read */
    public Placement withZonesOfNodes(Optional<Map<String, String>> byNode) {
        Map<String, String> all = new HashMap<>(zones);
        nodes.forEach(
                (voter, node) -> byNode.map(known -> known.get(node)).ifPresent(zone -> all.putIfAbsent(voter, zone)));
        return new Placement(nodes, all, byNode.isEmpty());
    }

    /**
     * How well the voters are spread.
     *
     * @param apart false: one node, or one of several zones, takes more voters with it than there should be; null: not known
     * @param reason in one word
     * @param words a sentence
     */
    public record Spread(Boolean apart, String reason, String words) {}

    /**
     * A zone that several share counts where the others are no majority without it: five voters in three zones are as well spread as can be. Where all run in
     * one zone there may be no other, so that it is told, but as no fault.
     */
    public Spread spread() {
        Map<String, List<String>> byNode = together(nodes);
        if (!byNode.isEmpty()) {
            return new Spread(false, "NodeShared", shared("node", byNode) + ": one node failure stops them together.");
        }
        Map<String, List<String>> byZone = together(zones);
        String apart = "No two Raft voters share a node.";
        if (zonesHidden) {
            return new Spread(
                    null,
                    "ZonesUnknown",
                    apart + " Their zones are not known: their pods have no label " + PodObservation.ZONE
                            + ", and the operator cannot list nodes. Give its service account that permission.");
        }
        if (byZone.isEmpty()) {
            return new Spread(true, "NodesOfTheirOwn", apart);
        }
        boolean oneZone = byZone.values().iterator().next().size() == nodes.size();
        if (oneZone) {
            return new Spread(
                    true,
                    "NodesOfTheirOwn",
                    apart + " All of them run in zone "
                            + byZone.keySet().iterator().next() + ".");
        }
        boolean majorityStays =
                byZone.values().stream().allMatch(lost -> nodes.size() - lost.size() > nodes.size() / 2);
        return majorityStays
                ? new Spread(
                        true, "NodesOfTheirOwn", apart + " " + shared("zone", byZone) + ": the others are a majority.")
                : new Spread(false, "ZoneShared", shared("zone", byZone) + ": the others are not a majority.");
    }

    private String shared(String what, Map<String, List<String>> byPlace) {
        return byPlace.entrySet().stream()
                .map(entry -> listed(entry.getValue()) + " share " + what + " " + entry.getKey())
                .collect(Collectors.joining("; ", "Of " + nodes.size() + " voters ", ""));
    }

    private static String listed(List<String> several) {
        return String.join(", ", several.subList(0, several.size() - 1)) + " and " + several.getLast();
    }

    /** Whether any two share a node or a zone, so that it is worth looking for room. */
    public boolean isCrowded() {
        return !together(nodes).isEmpty() || !together(zones).isEmpty();
    }

    /**
     * The voter that should move to such a node, the leader last.
     *
     * @param rooms nodes that would take it
     * @return empty: it would be no better anywhere
     */
    public Optional<MisplacedVoter> misplaced(Collection<Room> rooms, Optional<String> leader) {
        List<Room> free =
                rooms.stream().filter(room -> !nodes.containsValue(room.node())).toList();
        Optional<MisplacedVoter> byNode = free.isEmpty() ? Optional.empty() : mover(nodes, "node", leader);
        boolean freeZone = free.stream()
                .anyMatch(room ->
                        room.zone().filter(zone -> !zones.containsValue(zone)).isPresent());
        return byNode.or(() -> freeZone ? mover(zones, "zone", leader) : Optional.empty());
    }

    private static Optional<MisplacedVoter> mover(Map<String, String> places, String what, Optional<String> leader) {
        return together(places).entrySet().stream().findFirst().map(entry -> {
            String mover = entry.getValue().stream()
                    .max(Comparator.<String, Boolean>comparing(voter -> !leader.equals(Optional.of(voter)))
                            // The highest ordinal, as in a roll: a disruption budget may keep the others.
                            .thenComparingInt(String::length)
                            .thenComparing(Comparator.naturalOrder()))
                    .orElseThrow();
            String other = entry.getValue().stream()
                    .filter(voter -> !voter.equals(mover))
                    .findFirst()
                    .orElseThrow();
            return new MisplacedVoter(
                    mover,
                    "it shares " + what + " " + entry.getKey() + " with " + other
                            + ", which is also a voter, and there is capacity elsewhere");
        });
    }

    /** The places with more than one voter, in order of their names, each with its voters in order. */
    private static Map<String, List<String>> together(Map<String, String> places) {
        Map<String, List<String>> byPlace = places.keySet().stream()
                .sorted()
                .collect(Collectors.groupingBy(places::get, TreeMap::new, Collectors.toList()));
        byPlace.values().removeIf(voters -> voters.size() < 2);
        return byPlace;
    }
}
