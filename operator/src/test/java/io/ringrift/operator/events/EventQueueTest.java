package io.ringrift.operator.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventQueueTest {
    @Test
    void aNamespaceThatHangsIsBoundedKeepsItsOrderAndHoldsUpNoOther() {
        var queue = new EventQueue();
        var answer = new CompletableFuture<String>();
        List<Integer> sent = new CopyOnWriteArrayList<>();
        queue.offer("a", answer::join);
        IntStream.range(1, EventQueue.MOST_IN_A_NAMESPACE).forEach(i -> queue.offer("a", () -> sent.add(i)));

        assertThat(queue.offer("a", () -> sent.add(-1))).isFalse();
        assertThat(queue.offer("b", () -> sent.add(0))).isTrue();
        await().until(() -> sent.equals(List.of(0)));

        answer.completeExceptionally(new IllegalStateException("a failure stops no later one"));
        await().untilAsserted(() ->
                assertThat(sent).hasSize(EventQueue.MOST_IN_A_NAMESPACE).isSorted());
        assertThat(queue.offer("a", () -> {})).isTrue();
    }
}
