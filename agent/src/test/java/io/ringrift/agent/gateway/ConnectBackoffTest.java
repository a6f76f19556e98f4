package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.state.forward.StateLogException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectBackoffTest {
    private static final Address OLD_LEADER = new Address("10.0.0.1", 8770);
    private static final Address NEW_LEADER = new Address("10.0.0.2", 8770);
    private static final Duration NOW = Duration.ofSeconds(7);

    @Test
    void pausesOnlyTheAddressThatFailedAndOnlyForAMoment() {
        var backoff = new ConnectBackoff();
        var why = new StateLogException(StateLogException.Kind.NOT_LEADER, "The leader does not answer.");
        assertThat(backoff.recentFailure(OLD_LEADER, NOW)).isEmpty();

        backoff.failed(OLD_LEADER, why, NOW);

        Duration end = NOW.plus(ConnectBackoff.PAUSE);
        assertThat(backoff.recentFailure(OLD_LEADER, end.minusMillis(1))).contains(why);
        assertThat(backoff.recentFailure(NEW_LEADER, NOW)).isEmpty();
        assertThat(backoff.recentFailure(OLD_LEADER, end)).isEmpty();
    }
}
