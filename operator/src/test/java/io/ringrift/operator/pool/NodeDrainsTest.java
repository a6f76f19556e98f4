package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolPod.State;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeDrainsTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final NodeDrains drains = new NodeDrains();
    private final List<PoolPod> pods = List.of(pod("p"), pod("q"));
    private NodeView nodes = NodeView.PENDING.listed();
    private List<ForeignBudget> budgets = List.of();
    private boolean holdDrains = true;

    @Test
    void busyPodsAreHeldAndAllWhileAnyMightStartWork() {
        assertThat(held(0, queue(1))).containsOnly("p", "q");
        assertThat(held(10, queue(0, "p"))).containsOnly("p", "q");
        assertThat(held(11, queue(0, "p"))).containsOnly("p");
        assertThat(held(22, queue(0))).isEmpty();
        assertThat(held(23, new QueueObservation.Unreadable("no leader"))).containsOnly("p", "q");
    }

    @Test
    void nothingIsHeldOnANodeThatMayGoRegardlessOrThatCannotBeSeen() {
        leave("p", NodeState.MAYBE_TERMINATING);
        assertThat(held(0, queue(0, "p", "q"))).containsOnly("q");
        nodes = NodeView.FORBIDDEN;
        assertThat(held(1, queue(0, "p", "q"))).isEmpty();
        assertThat(NodeDrains.warning(view(1, queue(0))).orElseThrow().message())
                .contains("rbac.watchNodes");
    }

    @Test
    void withoutHoldDrainsOnlyABudgetThatWouldNeverGiveWayMakesTheOperatorMovePods() {
        holdDrains = false;
        leave("p", NodeState.DRAINING);
        assertThat(vacated(0)).isEmpty();
        budgets = List.of(new ForeignBudget("allows-one", Set.of("p", "q"), false, false, true));
        assertThat(vacated(9_999)).isEmpty();
        budgets = List.of(new ForeignBudget("awaits-a-pod", Set.of("p", "q"), false, true, false));
        assertThat(vacated(300)).isEmpty();
        assertThat(vacated(301)).containsOnly("p");
        budgets = List.of(new ForeignBudget("too-strict", Set.of("p", "q"), false, true, true));
        assertThat(vacated(0)).containsOnly("p");
    }

    @Test
    void aBudgetThatKubernetesCannotComputeIsNamedAndNeverDoubled() {
        leave("p", NodeState.DRAINING);
        budgets = List.of(new ForeignBudget("mine", Set.of("p"), true, true, false));
        assertThat(held(0, queue(0, "p", "q"))).containsOnly("q");
        assertThat(NodeDrains.warning(view(0, queue(0))).orElseThrow().message())
                .contains("mine", "minAvailable");
    }

    @Test
    void aDrainThatTakesABusyPodIsToldOnceEvenIfTheWorkWasGivenBackFirst() {
        var tracker = new InterruptionTracker();
        List<PoolPod> evicted = pods.stream().map(pod -> pod.leavingAt(START)).toList();
        tracker.next(pods, queue(0, "p", "q"), List.of(new ScalePlan.Removal("q", ScalePlan.Cause.OUTDATED, false)));
        assertThat(tracker.next(evicted, queue(2), List.of()))
                .singleElement()
                .satisfies(event -> assertThat(event.message()).contains("p on node of-p", "work item of-p"));
        assertThat(tracker.next(evicted, queue(0, "p"), List.of())).isEmpty();
    }

    private Set<String> held(int second, QueueObservation queue) {
        var memory = ScalerMemory.of(RingRiftPoolStatusBuilder.builder().build());
        return drains.toHold(view(second, queue), new ScalePlan(0, List.of(), List.of(), List.of(), memory));
    }

    private Set<String> vacated(int second) {
        return NodeDrains.toVacate(view(second, queue(0)), List.of()).keySet();
    }

    private NodeDrains.View view(int second, QueueObservation queue) {
        return new NodeDrains.View(pods, queue, nodes, holdDrains, budgets, START.plusSeconds(second));
    }

    private void leave(String pod, NodeState state) {
        nodes = new NodeView(
                NodeView.Access.GRANTED, Map.of("of-" + pod, new NodeView.Leaving(state, START)), Set.of());
    }

    private static QueueObservation queue(int claimable, String... busy) {
        return ScalerTest.queue(claimable, busy);
    }

    private static PoolPod pod(String name) {
        return new PoolPod(name, State.READY, "a", START, Instant.MAX, Optional.empty())
                .withDetails(PoolPod.Details.NONE.withNode(Optional.of("of-" + name)));
    }
}
