package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.gateway.load.AnswerLimit;
import io.ringrift.agent.gateway.reads.ReadBarrier;
import io.ringrift.agent.sim.Configs;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private final Vertx vertx = Vertx.vertx();
    private final StateLog log = new InstantLog();
    private final Waiters waiters = new Waiters(vertx, log, () -> Duration.ZERO, () -> false);
    private final Admission admission = new Admission(
            vertx,
            () -> Duration.ZERO,
            log,
            new Intake(vertx, log),
            new ReadBarrier(vertx, log),
            waiters,
            new AnswerLimit(vertx, () -> Duration.ZERO, log),
            _ -> Optional.empty(),
            new StorageGate(Configs.of("n-0")::build, false, false));

    @AfterEach
    void end() {
        vertx.close().await();
    }

    @Test
    void aRequestThatComesWithAReleaseDoesNotOvertakeThoseWhoWait() throws Exception {
        log.submit(List.of(acquire("holder").encode()));
        Promise<byte[]> waiter = Promise.promise();
        Promise<byte[]> newcomer = Promise.promise();

        // Requests of one turn of the event loop share a log entry, so the lock is still held when the newcomer asks.
        vertx.runOnContext(turn -> {
            waitFor(acquire("waiter")).onComplete(waiter);
            admission.submit(
                    StateRequest.of(new Command.ReleaseLock("l", "holder", 1)).encode());
            admission.submit(acquire("newcomer").encode()).onComplete(newcomer);
        });

        assertThat(answer(newcomer))
                .isInstanceOfSatisfying(
                        Answer.Refusal.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(Answer.Code.LOCKED));
        assertThat(answer(waiter)).isInstanceOf(Answer.Held.class);
    }

    private Future<byte[]> waitFor(StateRequest request) {
        return waiters.await(
                        new Waiters.Wanted(request, Duration.ofMinutes(1)),
                        Promise.<Void>promise().future())
                .compose(told -> admission.submit(request.encode()));
    }

    private static StateRequest acquire(String owner) {
        return StateRequest.of(new Command.AcquireLock("l", owner, Optional.empty(), 60_000));
    }

    private static Answer answer(Promise<byte[]> request) throws Exception {
        return Answer.decode(request.future().await(30, TimeUnit.SECONDS));
    }
}
