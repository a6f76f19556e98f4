package io.ringrift.operator.podupdate;

import io.ringrift.operator.podupdate.PodHold.Kind;
import java.util.LinkedHashSet;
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
    private final Set<String> notWorking = new LinkedHashSet<>();

    private final Set<String> absentMembers = new LinkedHashSet<>();

    public PodHolds(RollView view) {
        this.view = view;
        electors(view).filter(elector -> !works(view, elector)).forEach(notWorking::add);
        view.members().stream().filter(member -> !answers(view, member)).forEach(absentMembers::add);
    }

    /** Makes later answers allow for a pod that has been chosen for eviction. */
    public void countAsGone(RollPod pod) {
        absentMembers.add(pod.name());
        if (view.electors().contains(pod.name())) {
            notWorking.add(pod.name());
        }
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
                && !view.ephemeral()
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
        Optional<String> danger = Optional.empty();
        if (view.raft() && view.electors().contains(pod.name())) {
            if (view.standings().isEmpty()) {
                return Optional.of(VOTERS_NOT_ASKED);
            }
            danger = dangerToRaft(pod, others(notWorking.stream(), pod));
        }
        if (danger.isEmpty() && view.needsMembers()) {
            danger = dangerToMembers(pod);
        }
        return danger.map(Kind.MAJORITY::because);
    }

    private static List<String> others(Stream<String> members, RollPod pod) {
        return members.filter(member -> !member.equals(pod.name())).toList();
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
        boolean enough = Majorities.canSpareOne(view.electors().size(), lacking.size());
        if (enough || ((pod.down() || pod.cannotWrite()) && view.durable())) {
            return Optional.empty();
        }
        return lacking.stream().anyMatch(view::isCutOff)
                ? Optional.of(
                        pod.name() + " cannot be evicted while " + view.broken().describe())
                : Optional.of(endangered(pod, lacking, "keep up with Raft's leader"));
    }

    Optional<String> dangerToMembers(RollPod pod) {
        List<String> absent = others(absentMembers.stream(), pod);
        int members = view.members().size();
        // Two have no majority without either. An agent that starts alone hears every member, and does not abstain.
        if (pod.down() || (absent.isEmpty() && (members < 3 || !view.pace().isQuick()))) {
            return Optional.empty();
        }
        int spare = members - 1 - absent.size() - (members / 2 + 1);
        if (spare < 0) {
            return Optional.of(endangered(pod, absent, "answer"));
        }
        List<String> abstaining =
                others(view.majorities().justStarted().stream().filter(member -> !absentMembers.contains(member)), pod);
        return abstaining.size() > spare
                ? Optional.of(endangered(pod, abstaining.stream().sorted().toList(), "take part in elections yet"))
                : Optional.empty();
    }

    static boolean answers(RollView view, String member) {
        RollPod pod = view.pods().get(member);
        return pod != null && !pod.leaving() && pod.answers();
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
        return answers(view, elector)
                && view.canVote(view.pods().get(elector))
                && (!view.raft()
                        || view.standings()
                                .map(known -> known.caughtUp(elector))
                                .orElse(false));
    }
}
