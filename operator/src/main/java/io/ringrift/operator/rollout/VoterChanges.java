package io.ringrift.operator.rollout;

import io.ringrift.operator.model.StrandedGroup;
import io.ringrift.operator.rollout.Decision.Kind;
import io.ringrift.operator.rollout.Decision.Transition;
import io.ringrift.operator.rollout.RolloutState.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides who votes. Raft's group lives on its voters' disks, and changes only while a majority of them runs. So whoever
 * may be in it stays in {@link RolloutState#possibleVoters} until the group has been seen without it. These members keep
 * their pods, and Raft starts with them.
 */
final class VoterChanges {
    /** A leader takes a step every 3 s, and one that it has begun may still add a voter. */
    private static final Duration UNDONE_FOR = Duration.ofSeconds(5);

    /** After this time the way down ends, and the old and the new voters all vote until the next change. */
    private static final Duration UNDO_WITHIN = Duration.ofMinutes(1);

    /** Until Raft has had time to elect, an outdated log may name voters that left long ago. */
    private static final Duration ELECTION = Duration.ofSeconds(10);

    private final RolloutRequest spec;
    private final Collection<NodeReport> reports;
    private final Instant now;
    private final Consumer<Transition> events;

    VoterChanges(RolloutRequest spec, Collection<NodeReport> reports, Instant now, Consumer<Transition> events) {
        this.spec = spec;
        this.reports = reports;
        this.now = now;
        this.events = events;
    }

    static List<String> union(Collection<String> some, Collection<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().sorted().toList();
    }

    /**
     * Returns the voters to record before any step is taken.
     *
     * @param unfounded Raft is switched on, but has no group yet and cannot found one with these voters
     */
    List<String> current(RolloutState state, boolean unfounded) {
        if (unfounded || state.voters().isEmpty() || neverWereMembers(state.voters())) {
            return spec.voters();
        }
        if (runsRaft(state.stage()) || runsRaft(state.heading())) {
            return state.voters();
        }
        return spec.raftHasRun() ? whileRaftIsOff(state.voters()) : spec.voters();
    }

    /** They were named after a mistyped {@code workloadRef}. */
    private boolean neverWereMembers(List<String> voters) {
        return !spec.raftHasRun() && members(voters).isEmpty();
    }

    private List<String> whileRaftIsOff(List<String> recorded) {
        // Without a state the group may have to be founded anew, which would wait for a dead voter.
        boolean replacesDead = spec.copies().isEmpty()
                && !spec.voters().containsAll(recorded)
                && StrandedGroup.hasMajority(recorded, spec.voters())
                && recorded.stream().allMatch(voter -> spec.voters().contains(voter) || isAway(voter));
        List<String> voters = replacesDead || members(recorded).isEmpty() ? spec.voters() : members(recorded);
        // Operators before 0.8.0 followed each edit, so only the suspension knows where they left the group.
        return StrandedGroup.hasMajority(spec.copies(), voters) ? voters : union(voters, members(spec.copies()));
    }

    /** Takes back the voters that the logs name and the record lacks, if Raft cannot elect without them. */
    RolloutState recall(RolloutState state) {
        boolean electing = state.move()
                .filter(move -> !elapsed(move.stepSince(), ELECTION))
                .isPresent();
        if (electing || !runsRaft(state.heading()) || peers(state).anyMatch(NodeReport.Raft::available)) {
            return state;
        }
        List<String> missing = StrandedGroup.find(peers(state).map(NodeReport.Raft::voters), state.possibleVoters())
                .map(group -> spec.foreignWorkload() ? members(group.missing()) : group.missing())
                .orElse(List.of());
        if (missing.isEmpty()) {
            return state;
        }
        announce(
                state,
                "VotersRecalled",
                "Raft starts with " + String.join(", ", missing)
                        + " too, because its group has no majority without their disks");
        RolloutState restarted = state.withMove(
                state.move().map(move -> move.atStep(Ascent.changesVoters(move) ? 0 : move.step(), now)));
        return new Renumbering(spec).follow(restarted, union(state.voters(), missing));
    }

    /** Whether a change is due. Before Raft runs nobody can be taken into its group. */
    boolean differ(RolloutState state) {
        return !spec.voters().equals(state.voters()) && runsRaft(state.stage());
    }

    /** Says what waits for Raft, to be appended to a message. */
    String postponed(RolloutState state) {
        return spec.voters().equals(state.voters())
                ? ""
                : "; Raft will begin with " + UnreachableMembers.names(state.voters())
                        + ", where its log is, and then change to " + UnreachableMembers.names(spec.voters());
    }

    /** Makes a move that has just begun lead to the voters of the spec. */
    RolloutState begin(RolloutState state) {
        announce(
                state,
                "VotersChanging",
                "voters " + String.join(", ", state.voters()) + " become " + String.join(", ", spec.voters()));
        return state.withMove(state.move()
                .map(move -> new Ascent(spec).withoutNeedlessStep(state, move.withVoters(spec.voters()), now)));
    }

    /** Why the change that is under way cannot go on, if so. */
    Optional<String> superseded(RolloutState state) {
        if (!state.goesUp() || !Ascent.changesVoters(state.move().orElseThrow())) {
            return Optional.empty();
        }
        if (!runsRaft(state.stage())) {
            return Optional.of("Raft was switched off while the voters changed");
        }
        return state.nextVoters().equals(spec.voters())
                ? Optional.empty()
                : Optional.of("the voters were edited again");
    }

    /**
     * Carries an unfinished change over to the move down that replaces it. If Raft keeps running, that move leads back
     * to the old voters.
     */
    RolloutState interrupt(RolloutState before, RolloutState descending) {
        List<String> old = before.goesUp() ? before.voters() : before.nextVoters();
        List<String> possible = before.possibleVoters().stream()
                .filter(voter -> old.contains(voter) || mayHaveJoined(voter))
                .toList();
        List<String> next = runsRaft(descending.heading()) ? old : possible;
        return descending.withVoters(possible).withMove(descending.move().map(move -> move.withVoters(next)));
    }

    /** A pod that never started must not be kept: it would count against Bully's majority. */
    private boolean mayHaveJoined(String voter) {
        return !isAway(voter)
                || leadersGroups().findAny().isEmpty()
                || leadersGroups().anyMatch(group -> group.contains(voter));
    }

    /** Follows a move down until the old voters are the group again, or Raft cannot get there. */
    RolloutState undo(RolloutState state, boolean acknowledged) {
        if (!isUndoing(state)) {
            return state;
        }
        Move move = state.move().orElseThrow();
        boolean undone = acknowledged && isGroup(move.voters());
        Optional<Instant> since = undone ? move.passingSince().or(() -> Optional.of(now)) : Optional.empty();
        if (since.filter(time -> elapsed(time, UNDONE_FOR)).isPresent()) {
            return state.withVoters(move.voters());
        }
        if (!runsRaft(move.to()) || (!undone && elapsed(move.started(), UNDO_WITHIN))) {
            long generation = state.generation() + 1;
            return state.withGeneration(generation)
                    .withMove(Optional.of(move.withVoters(state.voters()).renumbered(generation, generation)));
        }
        return state.withMove(Optional.of(move.withPassingSince(since)));
    }

    /** Whether a move down still waits for the old voters. */
    boolean isUndoing(RolloutState state) {
        return !state.nextVoters().equals(state.voters());
    }

    private boolean isGroup(List<String> voters) {
        return leadersGroups().distinct().toList().equals(List.of(Set.copyOf(voters)));
    }

    /** Followers may lag, and a member without a peer only repeats its configuration. */
    private Stream<Set<String>> leadersGroups() {
        return reports.stream()
                .flatMap(report ->
                        report.raft().filter(raft -> raft.leader().equals(Optional.of(report.node()))).stream())
                .map(NodeReport.Raft::voters);
    }

    private Stream<NodeReport.Raft> peers(RolloutState state) {
        return reports.stream()
                .filter(report -> report.generation().orElse(-1) >= state.generation())
                .flatMap(report -> report.raft().stream());
    }

    private boolean isAway(String voter) {
        return spec.absent().containsKey(voter) || !spec.nodes().contains(voter);
    }

    private List<String> members(List<String> voters) {
        return voters.stream().filter(spec.nodes()::contains).toList();
    }

    private boolean runsRaft(int stage) {
        return spec.ladder().get(stage).raftEnabled();
    }

    private boolean elapsed(Instant since, Duration time) {
        return !now.isBefore(since.plus(time));
    }

    private void announce(RolloutState state, String reason, String message) {
        events.accept(new Transition(Kind.PROGRESS, reason, message, state.stage(), state.heading()));
    }
}
