package io.ringrift.operator.observation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directions in which Raft does not get through between voters that run. Gates, conditions, rolls and the budget all
 * go by this. Pure.
 *
 * @param byIsolation each link ends at a voter that hears nobody on any port, so that nothing points to Raft's port
 */
public record BrokenLinks(List<Link> links, boolean loopback, boolean byIsolation) {
    public static final BrokenLinks NONE = new BrokenLinks(List.of(), false);

    public BrokenLinks {
        links = List.copyOf(links);
    }

    public BrokenLinks(List<Link> links, boolean loopback) {
        this(links, loopback, false);
    }

    /** One direction between two voters. */
    public record Link(String from, String to, int port) {
        private boolean touches(String voter) {
            return from.equals(voter) || to.equals(voter);
        }
    }

    /**
     * Finds the broken links. A voter whose peer does not run is left out, because the network is not to blame for it.
     *
     * @param evidence by voter, of those that give any
     */
    public static BrokenLinks of(Map<String, RaftLinks> evidence) {
        List<Link> broken = new ArrayList<>();
        new TreeMap<>(evidence)
                .forEach((from, own) -> own.unreached().stream()
                        .filter(evidence::containsKey)
                        .sorted()
                        .forEach(to ->
                                broken.add(new Link(from, to, evidence.get(to).port()))));
        boolean loopback = evidence.values().stream().anyMatch(RaftLinks::loopback);
        List<String> alone = evidence.keySet().stream()
                .filter(voter -> evidence.get(voter).alone())
                .toList();
        boolean byIsolation = !broken.isEmpty()
                && broken.stream().allMatch(link -> alone.stream().anyMatch(link::touches));
        return new BrokenLinks(broken, loopback, byIsolation && !loopback);
    }

    public boolean isEmpty() {
        return links.isEmpty();
    }

    /** Names the port and the members, as a clause. There must be a broken link. */
    public String describe() {
        String ports = links.stream()
                .map(link -> Integer.toString(link.port()))
                .distinct()
                .collect(Collectors.joining(" and "));
        if (byIsolation) {
            return "DNS or the network fails " + directions();
        }
        String cause = loopback
                ? "This machine is too busy, or an agent is frozen: Raft's probes time out"
                : "Raft traffic is blocked";
        return cause + " on TCP " + ports + " " + directions();
    }

    public String directions() {
        return links.stream()
                .collect(Collectors.groupingBy(
                        Link::from, TreeMap::new, Collectors.mapping(Link::to, Collectors.joining(" and "))))
                .entrySet()
                .stream()
                .map(from -> "from " + from.getKey() + " to " + from.getValue())
                .collect(Collectors.joining(", "));
    }

    /** A voter that has just returned looks like this too, until the others have reached it again. */
    public boolean areAllOneWay() {
        return links.stream()
                .noneMatch(link -> links.stream()
                        .anyMatch(back ->
                                back.from().equals(link.to()) && back.to().equals(link.from())));
    }

    public String remedy() {
        if (byIsolation) {
            return "Check DNS first.";
        }
        return loopback
                ? "Free some CPU, or use --replicas 1."
                : "Open that port between all voters, in both directions.";
    }

    /**
     * The voters that must not be counted on, so that all others reach each other. It picks the one with the most broken
     * links until none is left. Between equals it spares the leader, and then the one that still answers.
     */
    public Set<String> cutOff(Optional<String> leader) {
        Set<String> cutOff = new TreeSet<>();
        List<Link> left = new ArrayList<>(links);
        Comparator<String> worse = Comparator.<String>comparingLong(voter ->
                        left.stream().filter(link -> link.touches(voter)).count())
                .thenComparing(voter -> !leader.equals(Optional.of(voter)))
                .thenComparingLong(voter ->
                        left.stream().filter(link -> link.to().equals(voter)).count())
                .thenComparing(Comparator.naturalOrder());
        while (!left.isEmpty()) {
            String worst = left.stream()
                    .flatMap(link -> Stream.of(link.from(), link.to()))
                    .max(worse)
                    .orElseThrow();
            cutOff.add(worst);
            left.removeIf(link -> link.touches(worst));
        }
        return cutOff;
    }
}
