package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.KnownState;
import io.ringrift.agent.config.AgentConfig.LostState;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateLossTest {
    private static final Duration START = Duration.ofSeconds(100);
    private static final String GROUP = "1-00000001";
    private static final String SINCE = "2026-01-02T03:04:05Z";

    private final StateLoss loss = new StateLoss();

    @Test
    void whereNoStateIsKnownAGroupIsFoundedAtOnceAndNothingIsShown() {
        KnownState noted = new KnownState(Optional.empty(), Optional.of(new LostState(GROUP, Optional.of(SINCE))));
        KnownState notedBeside = new KnownState(Optional.of(GROUP), noted.lost());
        for (KnownState known : List.of(KnownState.NONE, noted, notedBeside)) {
            assertThat(loss.objection(known, START)).isEmpty();
            assertThat(loss.shown(known, Optional.empty())).isEqualTo(known.lost());
        }
    }

    @Test
    void aKnownStateIsSaidToBeLostBeforeAnotherGroupIsFounded() {
        KnownState known = new KnownState(Optional.of(GROUP), Optional.empty());
        assertThat(loss.shown(known, Optional.empty()))
                .as("nobody founds anything")
                .isEmpty();
        assertThat(loss.objection(known, START))
                .hasValueSatisfying(why -> assertThat(why).contains("Data loss", GROUP));
        assertThat(loss.shown(known, Optional.empty())).contains(new LostState(GROUP, Optional.empty()));
        assertThat(loss.objection(known, START.plus(StateLoss.PATIENCE).minusMillis(1)))
                .isPresent();
        assertThat(loss.objection(known, START.plus(StateLoss.PATIENCE)))
                .as("nobody may be there to note it")
                .isEmpty();
    }

    @Test
    void timeInWhichNoGroupWasToBeFoundedDoesNotCount() {
        KnownState known = new KnownState(Optional.of(GROUP), Optional.empty());
        loss.objection(known, START);
        loss.reset();
        assertThat(loss.shown(known, Optional.empty())).isEmpty();
        assertThat(loss.objection(known, START.plus(StateLoss.PATIENCE))).isPresent();
    }

    @ParameterizedTest(name = "known {0}, lost {1}, own {2}: {3}")
    @CsvSource({
        "'',         '',         1-0000000a, ''",
        "1-0000000a, '',         1-0000000a, ''",
        "1-0000000a, '',         1-0000000b, 1-0000000a",
        "1-0000000a, '',         '',         ''",
        "'',         1-0000000a, 1-0000000b, 1-0000000a",
        "1-0000000b, 1-0000000a, 1-0000000b, 1-0000000a",
        "1-0000000b, 1-0000000a, 1-0000000c, 1-0000000b",
        "1-0000000b, 1-0000000a, '',         1-0000000a",
        "2-0000000b, '',         1-0000000a, ''",
    })
    void theNewestLossIsShown(String known, String lost, String own, String shown) {
        KnownState state =
                new KnownState(optional(known), optional(lost).map(group -> new LostState(group, Optional.of(SINCE))));
        assertThat(loss.shown(state, optional(own)).map(LostState::group)).isEqualTo(optional(shown));
    }

    @Test
    void aGroupIsKnownByItsFoundersWhateverTheirOrder() {
        PeerId a = new PeerId("a", "00000001");
        PeerId b = new PeerId("b", "00000002");
        Optional<String> group = new PeerDisk(a, 1, List.of(a, b)).group();
        assertThat(group).isEqualTo(new PeerDisk(b, 1, List.of(b, a)).group()).isPresent();
        assertThat(new PeerDisk(a, 1, List.of(a, new PeerId("b", "00000003"))).group())
                .isPresent()
                .isNotEqualTo(group);
        assertThat(new PeerDisk(a, 0, List.of()).group()).isEmpty();
        assertThat(new PeerDisk(a, 1, List.of()).group()).as("founders unknown").isEmpty();
    }

    private static Optional<String> optional(String text) {
        return Optional.of(text).filter(some -> !some.isEmpty());
    }
}
