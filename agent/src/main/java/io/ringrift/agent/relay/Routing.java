package io.ringrift.agent.relay;

import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Chooses between the direct path to each peer and a relay. A relay is used only if it gets an answer from a peer that
 * gives this agent none, so a dead or slow peer causes no detour. Pure; not thread-safe.
 */
public final class Routing {
    public static final Duration PROBE_TIMEOUT = Duration.ofMillis(1_500);

    static final int MAX_SEARCHES = 8;
    static final int MAX_DETOURS = 64;

    private static final Duration DIRECT_HEAD_START = Duration.ofMillis(300);

    /** A peer that wakes from a pause answers both paths at about the same time. */
    private static final Duration GRACE = Duration.ofMillis(200);

    private static final Duration RECHECK = Duration.ofSeconds(1);
    private static final Duration FAULT_AFTER = Duration.ofSeconds(5);
    private static final int RELAYS_PER_SEARCH = 3;
    private static final int ANSWERS_UNTIL_HEALED = 3;
    private static final int MAX_BACKOFF_STEPS = 4;

    private final Topology topology;
    private final RandomGenerator random;
    private final Map<String, Link> links = new TreeMap<>();

    /** What the caller must do. */
    public sealed interface Effect {}

    /** Send the peer a health check, and report the outcome to {@link #probed}. */
    public record Probe(String peer, Optional<String> relay) implements Effect {}

    /** The path has changed, so requests on the old one should not be waited for. */
    public record Rerouted(String peer) implements Effect {}

    private enum Phase {
        WAITING,
        PROBING,
        SEARCHING,
        SWITCHING,
        RELAYED,
        BACKING_OFF
    }

    private static final class Link {
        private Phase phase = Phase.WAITING;
        private Duration dueAt;
        private Optional<String> relay = Optional.empty();
        private Optional<Duration> brokenSince = Optional.empty();
        private int open;
        private int directAnswers;
        private int failedSearches;

        Link(Duration dueAt) {
            this.dueAt = dueAt;
        }

        void enter(Phase next, Duration until) {
            phase = next;
            dueAt = until;
        }
    }

    public Routing(Topology topology, RandomGenerator random) {
        this.topology = topology;
        this.random = random;
    }

    /** Empty for the direct path. */
    public Optional<String> relay(String peer) {
        return Optional.ofNullable(links.get(peer))
                .filter(link -> link.phase == Phase.RELAYED)
                .flatMap(link -> link.relay);
    }

    /** A request was sent; {@link #ended} must follow. Returns when {@link #tick} is due for its peer. */
    public Duration sent(String peer, boolean longPoll, Duration now) {
        Duration dueAt = now.plus(longPoll ? topology.quiet() : topology.overdue());
        Link link = links.computeIfAbsent(peer, any -> new Link(dueAt));
        link.open++;
        if (link.phase == Phase.WAITING) {
            link.dueAt = Durations.min(link.dueAt, dueAt);
        }
        return link.dueAt;
    }

    public void ended(String peer, boolean answeredDirectly, Duration now) {
        Link link = links.get(peer);
        link.open--;
        if (answeredDirectly && link.phase != Phase.RELAYED) {
            reset(peer, link, now);
        }
    }

    public List<Effect> probed(Probe probe, boolean answered, Duration now) {
        Link link = links.get(probe.peer);
        if (link == null) {
            return List.of();
        }
        if (link.phase == Phase.RELAYED) {
            return rechecked(probe, link, answered, now) ? List.of(new Rerouted(probe.peer)) : List.of();
        }
        if (answered && probe.relay.isEmpty()) {
            reset(probe.peer, link, now);
        } else if (answered && link.phase == Phase.SEARCHING) {
            link.relay = probe.relay;
            link.enter(Phase.SWITCHING, now.plus(GRACE));
        }
        return List.of();
    }

    /** Returns whether the detour has ended. */
    private boolean rechecked(Probe probe, Link link, boolean answered, Duration now) {
        if (probe.relay.isEmpty()) {
            link.directAnswers = answered ? link.directAnswers + 1 : 0;
            if (link.directAnswers == ANSWERS_UNTIL_HEALED) {
                reset(probe.peer, link, now);
            }
        } else if (!answered && probe.relay.equals(link.relay)) {
            link.enter(Phase.WAITING, now);
        }
        return link.phase != Phase.RELAYED;
    }

    public List<Effect> tick(Duration now) {
        List<Effect> effects = new ArrayList<>();
        for (String peer : List.copyOf(links.keySet())) {
            Link link = links.get(peer);
            if (now.compareTo(link.dueAt) < 0) {
                continue;
            }
            if (topology.isTarget(peer)) {
                effects.addAll(advance(peer, link, now));
            } else {
                reset(peer, link, now);
            }
        }
        return effects;
    }

    private List<? extends Effect> advance(String peer, Link link, Duration now) {
        Probe direct = new Probe(peer, Optional.empty());
        return switch (link.phase) {
            case WAITING, BACKING_OFF -> {
                boolean room = hasRoom();
                link.enter(room ? Phase.PROBING : link.phase, now.plus(DIRECT_HEAD_START));
                yield room ? List.of(direct) : List.of();
            }
            case PROBING -> {
                List<String> relays = new ArrayList<>(topology.relays(peer));
                if (relays.isEmpty()) {
                    // The peer may refute a suspicion at any moment.
                    link.dueAt = now.plus(GRACE);
                    yield List.of();
                }
                // A later answer does not count, because the direct probe would time out during the grace period.
                link.enter(Phase.SEARCHING, now.plus(PROBE_TIMEOUT).minus(GRACE));
                Collections.shuffle(relays, random);
                Stream<Probe> relayed =
                        relays.stream().limit(relaysPerSearch(link)).map(relay -> new Probe(peer, Optional.of(relay)));
                // The first direct probe times out before these, which would favour a relay after a pause.
                yield Stream.concat(Stream.of(direct), relayed).toList();
            }
            case SEARCHING -> {
                link.enter(Phase.BACKING_OFF, now.plus(RECHECK.multipliedBy(link.failedSearches)));
                link.failedSearches = Math.min(link.failedSearches + 1, MAX_BACKOFF_STEPS);
                link.brokenSince = Optional.empty();
                yield List.of();
            }
            case SWITCHING -> {
                link.enter(Phase.RELAYED, now.plus(RECHECK));
                link.brokenSince = link.brokenSince.or(() -> Optional.of(now));
                link.directAnswers = 0;
                link.failedSearches = 0;
                yield List.of(new Rerouted(peer));
            }
            case RELAYED -> {
                link.dueAt = now.plus(RECHECK);
                yield List.of(direct, new Probe(peer, link.relay));
            }
        };
    }

    /** Each relay costs a handshake, and all members of a large cluster search at once if their leader is slow. */
    private int relaysPerSearch(Link link) {
        return topology.isPaced() ? Math.min(1 + link.failedSearches, RELAYS_PER_SEARCH) : RELAYS_PER_SEARCH;
    }

    private boolean hasRoom() {
        int searches = 0;
        int detours = 0;
        for (Link link : links.values()) {
            switch (link.phase) {
                case PROBING, SEARCHING, SWITCHING -> searches++;
                case RELAYED -> detours++;
                case WAITING, BACKING_OFF -> {}
            }
        }
        return searches < MAX_SEARCHES && searches + detours < MAX_DETOURS;
    }

    private void reset(String peer, Link link, Duration now) {
        link.enter(Phase.WAITING, now.plus(topology.quiet()));
        link.brokenSince = Optional.empty();
        link.failedSearches = 0;
        if (link.open == 0) {
            links.remove(peer);
        }
    }

    public Optional<Duration> nextDeadline() {
        return links.values().stream().map(link -> link.dueAt).min(Comparator.naturalOrder());
    }

    /** The peers whose detour has lasted for too long to be a passing delay. */
    public List<String> broken(Duration now) {
        return links.keySet().stream()
                .filter(peer -> links.get(peer)
                        .brokenSince
                        .filter(since -> now.minus(since).compareTo(FAULT_AFTER) >= 0)
                        .isPresent())
                .toList();
    }
}
