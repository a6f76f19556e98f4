package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An agent that relays to its own address shows what is passed on. Its transport has no credential. */
class RelayRouteTest {
    @Test
    void relaysOnlyRoutesBetweenAgentsAndOnlyToMembers() {
        try (TestAgent agent = TestAgent.standard()) {
            Member target = new Member(
                    "demo-1",
                    MemberState.ALIVE,
                    Optional.of("127.0.0.1:" + agent.port()),
                    1,
                    Member.Source.SWIM,
                    Duration.ZERO,
                    false,
                    Optional.empty());
            agent.view.updateAndGet(view -> view.withMembers(List.of(target)));

            Map.of(
                            "to=demo-1&uri=/health/live", "200 .*live.*",
                            "to=demo-1&uri=/cluster/state", "401 .*credential.*",
                            "to=demo-1&uri=/cluster/relay", "400 .*uri must be.*",
                            "to=demo-1&uri=/drain", "400 .*uri must be.*",
                            "uri=/health/live", "400 .*to is missing.*",
                            "to=demo-9&uri=/health/live", "504 .*demo-9: it is not a live member.*")
                    .forEach((query, expected) -> {
                        var answer = agent.change("POST", "/cluster/relay?timeout_ms=30000&" + query, "-");
                        assertThat(answer.statusCode() + " " + answer.body().strip())
                                .matches(expected);
                    });
        }
    }
}
