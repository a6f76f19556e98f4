package io.ringrift.operator.podupdate;

import io.ringrift.operator.podupdate.PodHold.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Answers "may this pod go?" for rolls, node drains, in-place updates and adopted workloads. Pure. */
public final class PodHolds {
    /** The answer depends on the voters' {@link Standings}. */
    public static final PodHold VOTERS_NOT_ASKED = Kind.MAJORITY.because("the voters have not been asked yet");

    private static final int MOST_NAMES = 5;

    private final RollView view;

    /** Found once, because Bully may have a thousand electors, and a roll asks about each of them. */
    private final List<String> notWorking;

    public PodHolds(RollView view) {
        this.view = view;
        notWorking = electors(view).filter(elector -> !works(view, elector)).toList();
    }

    /** A pod that is down is of no use to the majority, and must not keep its node. */
    public Optional<PodHold> ofEviction(RollPod pod) {
        return stateCopy(view, pod)
                .or(() -> job(view, pod))
                .or(() -> majority(pod).filter(any -> !pod.down()));
    }

    /** Unlike a node drain, a replacement can wait for a pause or a change of stage. */
    public Optional<PodHold> ofReplacement(RollPod pod) {
        return stateCopy(view, pod)
                .or(() -> pause(view))
                .or(() -> majority(pod))
                .or(() -> job(view, pod));
    }

    public static Optional<PodHold> stateCopy(RollView view, RollPod pod) {
        if (isOnlyVoterWithState(view, pod.name())) {
            return Optional.of(Kind.STATE_COPY.because(
                    pod.name() + " is the only voter and its log is in an emptyDir, so evicting it would lose the"
                            + " state: use three voters, or delete the pod manually"));
        }
        return Optional.ofNullable(view.kept().get(pod.name()));
    }

    /** Only a leader can tell that the state is empty, so a silent voter is taken to hold some. */
    public static boolean isOnlyVoterWithState(RollView view, String member) {
        return view.raft()
                && !view.durable()
                && view.electors().equals(Set.of(member))
                && view.kept().isEmpty()
                && (view.led() || view.leader().isEmpty());
    }

    public static Optional<PodHold> pause(RollView view) {
        return view.held().map(Kind.PAUSE::because);
    }

    /** A pod must also wait for its cordon, or it could claim a job while it is evicted. */
    public static Optional<PodHold> job(RollView view, RollPod pod) {
        WorkGate.Verdict work = view.work().of(pod.name());
        return work.waitsFor().map((work.rank() == WorkGate.Rank.FINISHING ? Kind.JOB : Kind.TURN)::because);
    }

    public Optional<PodHold> majority(RollPod pod) {
        if (!view.electors().contains(pod.name())) {
            return Optional.empty();
        }
        if (view.raft() && view.standings().isEmpty()) {
            return Optional.of(VOTERS_NOT_ASKED);
        }
        List<String> lacking = notWorking.stream()
                .filter(elector -> !elector.equals(pod.name()))
                .toList();
        return (view.raft() ? dangerToRaft(pod, lacking) : dangerToBully(pod, lacking)).map(Kind.MAJORITY::because);
    }

    private Optional<String> dangerToRaft(RollPod pod, List<String> lacking) {
        Set<String> voters = view.standings().map(Standings::voters).orElse(Set.of());
        if (!voters.isEmpty() && !voters.equals(view.electors())) {
            return Optional.of("the voters are being changed");
        }
        if (lacking.isEmpty()) {
            return Optional.empty();
        }
        // What was acknowledged has to lie on a majority without this one's disk.
        int electors = view.electors().size();
        boolean enough = electors - 1 - lacking.size() > electors / 2;
        if (enough || (pod.down() && view.durable())) {
            return Optional.empty();
        }
        return lacking.stream().anyMatch(view::isCutOff)
                ? Optional.of(
                        pod.name() + " cannot be evicted while " + view.broken().describe())
                : Optional.of(endangered(pod, lacking, "keep up with Raft's leader"));
    }

    private Optional<String> dangerToBully(RollPod pod, List<String> lacking) {
        int electors = view.electors().size();
        // Two have no majority without either: the best that can be had is that the other one is well.
        int needed = electors < 3 ? electors - 1 : electors / 2 + 1;
        boolean enough = electors - 1 - lacking.size() >= needed;
        return pod.down() || enough ? Optional.empty() : Optional.of(endangered(pod, lacking, "answer"));
    }

    private static String endangered(RollPod pod, List<String> lacking, String whatTheyFailTo) {
        String names = String.join(", ", lacking.subList(0, Math.min(MOST_NAMES, lacking.size())))
                + (lacking.size() > MOST_NAMES ? " and others" : "");
        return pod.name() + " cannot be evicted while " + names + (lacking.size() == 1 ? " does not " : " do not ")
                + whatTheyFailTo + ", because the majority would be at risk";
    }

    static Stream<String> electors(RollView view) {
        return view.members().stream().filter(view.electors()::contains);
    }

    /** Counts in an election, whether or not the workload beside it is ready. */
    static boolean works(RollView view, String elector) {
        RollPod pod = view.pods().get(elector);
        return pod != null
                && !pod.leaving()
                && pod.answers()
                && !view.isCutOff(elector)
                && (!view.raft()
                        || view.standings()
                                .map(known -> known.caughtUp(elector))
                                .orElse(false));
    }
}
