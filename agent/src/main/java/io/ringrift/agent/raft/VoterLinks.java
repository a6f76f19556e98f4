package io.ringrift.agent.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Finds out which other voters this one reaches on Raft's port. A leader goes by replication, and everybody else by the
 * answers to its probes. It counts rounds instead of seconds, so that a pause of this process accuses nobody.
 *
 * <p>Pure; not thread-safe.
 */
public final class VoterLinks {
    private static final Duration ROUND = Duration.ofSeconds(2);

    /** A voter that has not answered is probed again so soon, because gates and drains may be waiting for it. */
    private static final Duration RETRY = Duration.ofMillis(400);

    private static final int ROUNDS_UNTIL_UNREACHED = 5;

    private final Map<PeerId, Link> links = new HashMap<>();

    /**
     * The other voters by node id, sorted. One that is new or late is in neither list.
     *
     * @param reached they answered in this round or the one before
     * @param unreached they have not answered for five rounds
     */
    public record Reach(List<String> reached, List<String> unreached) {}

    private static final class Link {
        private long answers;
        private long matchIndex = -1;
        private boolean everAnswered;
        private int roundsSinceAnswer;
        private Duration nextRound = Duration.ZERO;
        private Duration nextRetry = Duration.ZERO;

        private boolean answered(long total) {
            boolean more = total != answers;
            answers = total;
            return more;
        }

        /** Heartbeats alone are not enough: a path that drops large packets lets them pass while the log stands still. */
        private boolean replicates(RaftReport.Progress progress) {
            boolean moved = progress.matchIndex() != matchIndex;
            matchIndex = progress.matchIndex();
            return progress.silent().compareTo(ROUND) < 0 && (moved || progress.behind() <= 0);
        }

        private boolean isDue(Duration now) {
            if (now.compareTo(nextRound) >= 0) {
                roundsSinceAnswer++;
                nextRound = now.plus(ROUND);
            } else if (roundsSinceAnswer == 0 || now.compareTo(nextRetry) < 0) {
                return false;
            }
            nextRetry = now.plus(RETRY);
            return true;
        }
    }

    /**
     * Takes in what the peer has heard.
     *
     * @param answers how many questions a voter has answered so far
     */
    public void observe(RaftReport report, ToLongFunction<PeerId> answers) {
        List<PeerId> others = report.voters().stream()
                .filter(voter -> votes(report)
                        && !voter.equals(report.disk().orElseThrow().self()))
                .toList();
        links.keySet().retainAll(others);
        for (PeerId voter : others) {
            Link link = links.computeIfAbsent(voter, any -> new Link());
            boolean answered = link.answered(answers.applyAsLong(voter));
            RaftReport.Progress progress = report.followers().get(voter);
            if (report.role() == RaftRole.LEADER ? progress != null && link.replicates(progress) : answered) {
                link.everAnswered = true;
                link.roundsSinceAnswer = 0;
            }
        }
    }

    /** Returns the voters to probe now, and expects their answers from now on. */
    public List<PeerId> takeDue(Duration now) {
        List<PeerId> due = new ArrayList<>();
        links.forEach((voter, link) -> {
            if (link.isDue(now)) {
                due.add(voter);
            }
        });
        return due.stream().sorted().toList();
    }

    /** Whether that voter has answered everything but the latest probe. */
    public boolean isReached(PeerId voter) {
        Link link = links.get(voter);
        return link != null && link.everAnswered && link.roundsSinceAnswer <= 1;
    }

    /** Empty if this peer does not vote, or votes alone. */
    public Optional<Reach> reach() {
        return links.isEmpty()
                ? Optional.empty()
                : Optional.of(new Reach(
                        nodeIds(this::isReached),
                        nodeIds(voter -> links.get(voter).roundsSinceAnswer > ROUNDS_UNTIL_UNREACHED)));
    }

    private List<String> nodeIds(Predicate<PeerId> wanted) {
        return links.keySet().stream()
                .filter(wanted)
                .map(PeerId::nodeId)
                .sorted()
                .toList();
    }

    /** A voter whose disk hangs gives no evidence, so that the network is not blamed for its silence. */
    private static boolean votes(RaftReport report) {
        return report.state() == RaftReport.State.RUNNING
                && !report.isStalled()
                && report.disk()
                        .filter(disk -> report.voters().contains(disk.self()))
                        .isPresent();
    }
}
