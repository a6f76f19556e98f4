package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.gateway.api.StateApi;
import io.ringrift.agent.gateway.leader.EpochRange;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.Code;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class EpochRaiserTest {
    private final ReplicatedState state = new ReplicatedState();
    private final EpochRaiser agent = newAgent();
    private Optional<EpochRange> confirmed = Optional.empty();
    private int queries;

    @Test
    void onlyTheEpochsOfTheUnbrokenLeadershipPass() throws IOException {
        lead(5, 8);

        assertThat(put(agent, 5, "a", 1)).isNotInstanceOf(Answer.Refusal.class);
        assertThat(put(agent, 7, "b", 1)).isNotInstanceOf(Answer.Refusal.class);
        assertRefused(put(agent, 4, "c", 1), Code.STALE_EPOCH);
        assertThat(queries).isOne();

        lead(10, 10);
        assertRefused(put(agent, 5, "d", 1), Code.STALE_EPOCH);
        assertRefused(put(agent, 8, "e", 1), Code.STALE_EPOCH);
    }

    @Test
    void nothingIsRaisedWithoutTheLeadersConfirmation() throws IOException {
        lead(5, 8);
        confirmed = Optional.empty();

        assertRefused(put(agent, 5, "a", 1), Code.STALE_EPOCH);
    }

    @Test
    void aRepeatedRequestGetsItsFirstAnswerUnderAnyOfTheEpochs() throws IOException {
        lead(5, 8);
        Answer first = put(agent, 5, "a", 1);
        lead(5, 12);
        assertThat(put(agent, 5, "b", 1)).isNotEqualTo(first);

        assertThat(put(agent, 5, "a", 1)).isEqualTo(first);
        assertThat(put(agent, 12, "a", 1)).isEqualTo(first);
        assertThat(put(newAgent(), 5, "a", 1)).isEqualTo(first);
        assertRefused(put(agent, 5, "a", 2), Code.KEY_REUSED);

        lead(14, 14);
        assertThat(put(agent, 5, "a", 1)).isEqualTo(first);
    }

    private void lead(long since, long epoch) {
        state.apply(ReplicatedState.begin(epoch, "n-0"));
        confirmed = Optional.of(new EpochRange(since, epoch));
    }

    private EpochRaiser newAgent() {
        StateApi log = (StateApi) Proxy.newProxyInstance(
                StateApi.class.getClassLoader(), new Class<?>[] {StateApi.class}, (proxy, method, arguments) -> {
                    byte[] entry =
                            ReplicatedState.batch(state.epoch(), 0, List.of(((StateRequest) arguments[0]).encode()));
                    return Future.succeededFuture(state.apply(entry).results().getFirst());
                });
        return new EpochRaiser(log, () -> Duration.ZERO, epoch -> {
            queries++;
            return Future.succeededFuture(confirmed);
        });
    }

    private static Answer put(EpochRaiser at, long epoch, String key, int digit) throws IOException {
        Command put = new Command.PutKey("k", new byte[] {(byte) ('0' + digit)}, OptionalLong.empty());
        StateRequest request =
                new StateRequest(Optional.of(new StateRequest.Once.Key(key, false)), OptionalLong.of(epoch), put);
        return Answer.decode(at.ask(request).result());
    }

    private static void assertRefused(Answer answer, Code code) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        Answer.Refusal.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(code));
    }
}
