package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReportedViewTest {
    private static final Leader LEADER = new Leader(Optional.of("a"), 1, Optional.empty(), Optional.empty(), true);
    private static final Member A = member("a", "ALIVE");
    private static final Member B = member("b", "ALIVE");
    private static final Member C = member("c", "ALIVE");

    private final ReportedView view = new ReportedView();

    @Test
    void aMemberThatARestartedAgentFindsLateHasNotLeft() {
        assertThat(at(0, A, B, C)).containsExactly(A, B, C, LEADER);
        assertThat(at(10, A, B)).isEmpty();
        assertThat(at(12, A, B)).isEmpty();
        assertThat(at(14, A, B, C)).isEmpty();
    }

    @Test
    void aLiveMemberThatStaysMissingHasLeft() {
        at(0, A, B, C);
        assertThat(at(1, A, B, member("c", "FAILED"))).containsExactly(member("c", "FAILED"));
        assertThat(at(10, A)).isEmpty();
        assertThat(at(13, A)).containsExactly(member("b", "LEFT"));
        assertThat(at(14, A)).isEmpty();
        assertThat(at(15, A, B)).containsExactly(B);
    }

    private List<ClusterChange> at(long seconds, Member... members) {
        return view.update(List.of(members), LEADER, TimeUnit.SECONDS.toNanos(seconds), Instant.EPOCH);
    }

    private static Member member(String id, String state) {
        return new Member(id, state, Optional.of(id + ":8770"), Instant.EPOCH);
    }
}
