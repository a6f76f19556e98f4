package io.ringrift.agent.presence;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.membership.Directory;
import io.ringrift.agent.membership.FailureDetector;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.membership.MembershipTable;
import io.ringrift.agent.membership.Presence;
import io.ringrift.agent.membership.Sighting;
import io.ringrift.agent.membership.Verdict;
import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps what each living member last said about being a peer. That arrives by gossip and over HTTP, and either can be
 * hours behind the other. So the highest incarnation counts, whichever protocol decides who is alive. Not thread-safe.
 */
public final class PeerTracker {
    /** A list of only the first members that answer would give this pod the work of the others. */
    private static final Duration FIRST_ANSWERS = Duration.ofSeconds(2);

    private final String self;
    private final Directory directory;
    private final FailureDetector swim;
    private final Map<String, Report> reports = new HashMap<>();
    private List<Member> members = List.of();
    private long swimVersion;
    private Optional<Duration> validFrom = Optional.empty();
    private PeerView view = PeerView.NONE;

    private record Report(boolean peer, long incarnation, String host) {}

    public PeerTracker(String self, Directory directory, FailureDetector swim) {
        this.self = self;
        this.directory = directory;
        this.swim = swim;
    }

    public static boolean mayBePeer(Member member) {
        return (member.state() == MemberState.ALIVE || member.state() == MemberState.SUSPECTED)
                && member.pool().isEmpty();
    }

    public PeerView view() {
        return view;
    }

    /** Call it after each input. */
    @SuppressWarnings("ReferenceEquality") // The table makes a new list whenever a member has said something new.
    public void update(MembershipTable table, boolean joined, Duration now) {
        if (table.members() == members && swim.version() == swimVersion && (validFrom.isPresent() || !joined)) {
            return;
        }
        members = table.members();
        swimVersion = swim.version();
        swim.verdicts().forEach(this::take);
        members.forEach(member -> directory.sighting(member.nodeId()).ifPresent(this::take));
        reports.keySet()
                .removeIf(nodeId ->
                        table.member(nodeId).filter(PeerTracker::mayBePeer).isEmpty());

        // An agent that has never heard anybody has a view once the others count as failed.
        if (joined || members.size() > 1) {
            boolean complete = directory.nodeIds().stream()
                    .allMatch(nodeId -> table.member(nodeId).isPresent());
            Duration from = complete ? now : now.plus(FIRST_ANSWERS);
            validFrom = Optional.of(Durations.min(from, validFrom.orElse(from)));
        }
        view = validFrom.isEmpty() || swim.isolated() ? PeerView.NONE : new PeerView(peers(), validFrom.get());
    }

    private void take(Verdict gossip) {
        // A death raises the incarnation of a record without renewing its content.
        if (gossip.state() != MemberState.FAILED
                && gossip.state() != MemberState.LEFT
                && gossip.address().isPresent()) {
            gossip.modes()
                    .ifPresent(modes -> take(
                            gossip.nodeId(),
                            modes.presence(),
                            gossip.incarnation(),
                            gossip.address().get()));
        }
    }

    private void take(Sighting seen) {
        take(seen.identity().nodeId(), seen.modes().presence(), seen.identity().incarnation(), seen.address());
    }

    private void take(String nodeId, Presence said, long incarnation, Address address) {
        Report report = new Report(said.peer(), Math.max(incarnation, said.since()), address.host());
        reports.merge(nodeId, report, (known, heard) -> heard.incarnation >= known.incarnation ? heard : known);
    }

    private List<PeerView.Peer> peers() {
        List<PeerView.Peer> peers = new ArrayList<>();
        for (Member member : members) {
            Report report = reports.get(member.nodeId());
            if (member.nodeId().equals(self)) {
                member.address()
                        .ifPresent(address -> peers.add(
                                new PeerView.Peer(self, Address.of(address).host())));
            } else if (report != null && report.peer) {
                peers.add(new PeerView.Peer(
                        member.nodeId(), advertisedName(member).orElse(report.host)));
            }
        }
        return List.copyOf(peers);
    }

    /** Gossip carries only the address behind a name, and a host must not change with the stage. */
    private Optional<String> advertisedName(Member member) {
        return directory
                .sighting(member.nodeId())
                .map(seen -> seen.address().host())
                .filter(host -> !host.contains(":") && host.chars().anyMatch(Character::isLetter));
    }
}
