package io.ringrift.operator.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private static final ObjectKey OBJECT = new ObjectKey("a", "Service", "demo");

    private final SlowRequests requests = new SlowRequests(InstantSource.system());
    private final CompletableFuture<String> answer = new CompletableFuture<>();

    @Test
    void noRequestOvertakesASlowOneWhoseFailureIsToldOnce() {
        assertThat(requests.call(OBJECT, answer::join)).isEmpty();
        assertThat(requests.call(OBJECT, () -> "newer")).isEmpty();

        answer.completeExceptionally(new IllegalStateException("webhook"));

        await().untilAsserted(() ->
                assertThatThrownBy(() -> requests.call(OBJECT, () -> "newer")).hasMessage("webhook"));
        assertThat(requests.call(OBJECT, () -> "newer")).contains("newer");
    }

    @Test
    void aNamespaceFullOfSlowRequestsHoldsUpNoOther() {
        for (int i = 0; i < SlowRequests.MOST_IN_A_NAMESPACE; i++) {
            assertThat(requests.call(new ObjectKey("a", "Secret", "s" + i), answer::join))
                    .isEmpty();
        }
        assertThat(requests.call(OBJECT, () -> "made")).isEmpty();
        assertThat(requests.hasWaited(OBJECT, Duration.ofSeconds(1))).isTrue();
        assertThat(requests.call(new ObjectKey("b", "Service", "demo"), () -> "made"))
                .contains("made");

        answer.complete("late");

        await().untilAsserted(
                        () -> assertThat(requests.call(OBJECT, () -> "made")).contains("made"));
    }
}
