package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringrift.client.StubAgent.Answer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ClusterFollowerTest {
    private static ClusterChange firstChange(Answer withoutToken) throws IOException {
        try (StubAgent agent = new StubAgent(
                asked -> asked.credential().isPresent() ? Answer.refused(403, "FORBIDDEN") : withoutToken)) {
            RingRift client = new RingRift.Builder(Map.of())
                    .url(agent.url())
                    .token("limited")
                    .build();
            return client.changes().findFirst().orElseThrow();
        }
    }

    @Test
    void aLimitedTokenHidesNothingThatIsOpen() throws IOException {
        assertThat(firstChange(Answer.ok("{\"members\": [], \"epoch\": 3}"))).isInstanceOf(Leader.class);
    }

    @Test
    void theRefusalOfTheTokenIsThrownWhereOneIsNeeded() {
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> firstChange(Answer.refused(401, "UNAUTHORIZED")))
                .matches(refused -> refused.is("FORBIDDEN"));
    }
}
