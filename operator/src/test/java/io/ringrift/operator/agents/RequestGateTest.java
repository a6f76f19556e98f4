package io.ringrift.operator.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestGateTest {
    private final List<String> started = new ArrayList<>();
    private final Map<String, Promise<Void>> running = new HashMap<>();

    @Test
    void aClusterThatSomebodyWaitsForGoesFirst() {
        var narrow = new RequestGate(1);
        Promise<Void> first = Promise.promise();
        List<String> order = new ArrayList<>();
        narrow.pass("a", first::future);
        List.of("a", "a", "b", "c", "c")
                .forEach(cluster -> narrow.pass(cluster, () -> Future.succeededFuture(order.add(cluster))));

        narrow.prefer("c");
        first.complete();

        assertThat(order).containsExactly("c", "c", "a", "b", "a");
    }

    @Test
    void clustersTakeTurns() {
        RequestGate gate = new RequestGate(1);
        List.of("a1", "a2", "a3", "b1", "c1", "b2").forEach(name -> pass(gate, name));
        while (!running.isEmpty()) {
            running.remove(started.getLast()).complete();
        }
        assertThat(started).containsExactly("a1", "a2", "b1", "c1", "a3", "b2");
    }

    @Test
    void noMoreGoAtATimeThanAllowed() {
        RequestGate gate = new RequestGate(2);
        List.of("a1", "a2", "b1").forEach(name -> pass(gate, name));
        assertThat(started).containsExactly("a1", "a2");
        running.get("a2").fail("it does not answer");
        assertThat(started).containsExactly("a1", "a2", "b1");
    }

    @Test
    void requestThatThrowsFailsAndFreesItsPlace() {
        RequestGate gate = new RequestGate(1);
        Future<Void> failed = gate.pass("a", () -> {
            throw new IllegalArgumentException("cannot be sent");
        });
        pass(gate, "a1");
        assertThat(failed.cause()).hasMessage("cannot be sent");
        assertThat(started).containsExactly("a1");
    }

    @Test
    void thousandsThatAreOverAtOnceDoNotFillTheStack() {
        RequestGate gate = new RequestGate(1);
        pass(gate, "a1");
        int[] done = {0};
        for (int request = 0; request < 100_000; request++) {
            gate.pass("a", () -> Future.failedFuture("at once")).onComplete(over -> done[0]++);
        }
        running.get("a1").complete();
        assertThat(done[0]).isEqualTo(100_000);
    }

    /** The first letter names the cluster. */
    private void pass(RequestGate gate, String name) {
        gate.pass(name.substring(0, 1), () -> {
            started.add(name);
            running.put(name, Promise.promise());
            return running.get(name).future();
        });
    }
}
