package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.MemberStates;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolPod.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class LossDetectorTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final QueueObservation IDLE = new QueueObservation.Read(Demand.NONE, Map.of(), Map.of(), Set.of());
    private static final MemberStates FAILED = new MemberStates(Set.of(), Set.of("p"), Set.of(), true);
    private static final MemberStates ALIVE = new MemberStates(Set.of("p"), Set.of(), Set.of(), true);
    private static final MemberStates UNKNOWN = new MemberStates(Set.of(), Set.of(), Set.of(), true);

    private LossDetector detector = new LossDetector();
    private PoolPod pod = running("p", 0);
    private QueueObservation queue = IDLE;
    private NodeView nodes = NodeView.PENDING.listed();
    private boolean pinned;

    @Example
    void aFailedAgentThatKubernetesBelievesToRunIsLostForGood() {
        assertThat(lostAt(0, FAILED) || lostAt(3, FAILED)).isFalse();
        assertThat(lostAt(4, FAILED)).isTrue();
        assertThat(lostAt(5, ALIVE)).isTrue();
    }

    @Example
    void aVeryShortPartitionCostsNothing() {
        assertThat(lostAt(0, FAILED) || lostAt(3, ALIVE) || lostAt(4, FAILED) || lostAt(7, FAILED))
                .isFalse();
    }

    @Example
    void anAgentWhoseEndTheKubeletReportsHasAHost() {
        pod = pod.withDetails(pod.details().withAgentUp(false));
        assertThat(lostAt(0, FAILED) || lostAt(600, FAILED)).isFalse();
    }

    @Example
    void aPodIsKeptWhileItMayHoldWork() {
        queue = new QueueObservation.Unreadable("no leader");
        assertThat(lostAt(0, FAILED) || lostAt(10, FAILED)).isFalse();
        queue = new QueueObservation.Read(Demand.NONE, Map.of("p", new HeldWork(1, "j", START)), Map.of(), Set.of());
        assertThat(lostAt(11, FAILED)).isFalse();
        queue = IDLE;
        assertThat(lostAt(12, FAILED)).isTrue();
    }

    @Example
    void anAgentThatIsCutOffItselfIsNotBelieved() {
        var alone = new MemberStates(Set.of(), Set.of("p"), Set.of(), false);
        queue = new QueueObservation.Off();
        assertThat(lostAt(0, alone) || lostAt(600, alone) || lostAt(601, FAILED))
                .isFalse();
    }

    @Example
    void aPodThatTheMembersHearStaysWhateverKubernetesSaysOfItsNode() {
        nodes = new NodeView(NodeView.Access.GRANTED, Map.of(), Set.of("node"));
        assertThat(lostAt(0, ALIVE) || lostAt(600, ALIVE) || lostAt(601, UNKNOWN))
                .isFalse();
        assertThat(lostAt(605, UNKNOWN)).isTrue();
    }

    @Example
    void aPodThatNoKubeletAcceptsIsLostUnlessItsSuccessorWouldGoToTheSameNode() {
        pod = pod.withState(State.STARTING)
                .withDetails(pod.details().withAgentUp(false).withAccepted(false));
        pinned = true;
        assertThat(lostAt(0, UNKNOWN) || lostAt(600, UNKNOWN)).isFalse();
        pinned = false;
        assertThat(lostAt(601, UNKNOWN) || lostAt(615, UNKNOWN)).isFalse();
        assertThat(lostAt(616, UNKNOWN)).isTrue();
    }

    @Example
    void aPodThatNeverJoinsIsExplainedAndNotReplaced() {
        assertThat(lostAt(0, UNKNOWN)).isFalse();
        var evidence = new LossDetector.Evidence(Optional.of(UNKNOWN), queue, nodes, false);
        PoolPod judged =
                detector.judge(List.of(pod), evidence, START.plusSeconds(600)).getFirst();
        assertThat(judged.lost()).isFalse();
        assertThat(judged.trouble().orElseThrow()).contains("NetworkPolicy");
    }

    /** Each lost pod is replaced on the same node, which is the worst case. */
    @Property(tries = 50)
    void aNodeThatKeepsDroppingOutForSecondsReplacesItsPodAtMostTwiceInFiveMinutes(@ForAll long seed) {
        var random = new SplittableRandom(seed);
        detector = new LossDetector();
        pod = running("p0", 0);
        List<Integer> losses = new ArrayList<>();
        for (int second = 0; second < 1_800; ) {
            String name = pod.name();
            boolean lost = false;
            for (int end = second + random.nextInt(1, 50); second < end; second++) {
                if (!lost && lostAt(second, new MemberStates(Set.of(), Set.of(name), Set.of(), true))) {
                    lost = true;
                    losses.add(second);
                }
            }
            pod = lost ? running("p" + second, second) : pod;
            lostAt(second, new MemberStates(Set.of(pod.name()), Set.of(), Set.of(), true));
            second += random.nextInt(1, 30);
        }
        assertThat(losses).hasSizeGreaterThan(2);
        for (int i = 2; i < losses.size(); i++) {
            assertThat(losses.get(i) - losses.get(i - 2)).isGreaterThanOrEqualTo(300);
        }
    }

    private boolean lostAt(int second, MemberStates members) {
        var evidence = new LossDetector.Evidence(Optional.of(members), queue, nodes, pinned);
        return detector.judge(List.of(pod), evidence, START.plusSeconds(second))
                .getFirst()
                .lost();
    }

    private static PoolPod running(String name, int created) {
        return new PoolPod(name, State.READY, "a", START.plusSeconds(created), Instant.MAX, Optional.empty())
                .withDetails(PoolPod.Details.NONE
                        .withNode(Optional.of("node"))
                        .withAccepted(true)
                        .withAgentUp(true));
    }
}
