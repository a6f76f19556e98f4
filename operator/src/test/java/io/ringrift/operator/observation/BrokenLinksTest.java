package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokenLinksTest {
    @ParameterizedTest
    @CsvSource({
        "0>1 0>2 1>0 2>0, demo-0",
        "1>0 2>0, demo-0",
        "0>1 0>2, demo-0",
        "0>1, demo-0",
        "2>0, demo-0",
        "0>2 2>0, demo-2",
        "0>1 2>1, demo-1",
        "0>1 0>2 1>0 1>2 2>0 2>1, demo-0 demo-2"
    })
    void theFewestVotersAreCutOffAndTheLeaderOnlyIfItIsTheCause(String directions, String cutOff) {
        assertThat(Reports.blocked(directions.split(" ")).brokenLinks().cutOff(Optional.of("demo-1")))
                .containsExactly(cutOff.split(" "));
    }

    @Test
    void onLoopbackTheNetworkIsNotBlamed() {
        var broken = BrokenLinks.of(Map.of(
                "a",
                new RaftLinks(4321, Set.of(), Set.of("b")).overLoopback(),
                "b",
                new RaftLinks(4321, Set.of("a"), Set.of())));

        assertThat(broken.describe() + ". " + broken.remedy())
                .contains("too busy", "from a to b", "CPU")
                .doesNotContain("blocked", "Open");
    }

    @Test
    void namesThePortAndEveryDirection() {
        assertThat(Reports.blocked("0>1", "0>2", "2>0").brokenLinks().describe())
                .isEqualTo("Raft traffic is blocked on TCP 4321 from demo-0 to demo-1 and demo-2,"
                        + " from demo-2 to demo-0");
    }

    @Test
    void aVoterThatIsDownIsNoBrokenLink() {
        Map<String, RaftLinks> evidence = Map.of("a", new RaftLinks(4321, Set.of(), Set.of("down")));
        assertThat(BrokenLinks.of(evidence).links()).isEmpty();
    }
}
