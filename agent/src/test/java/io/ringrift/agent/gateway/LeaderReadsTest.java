package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.gateway.load.AnswerLimit;
import io.ringrift.agent.gateway.reads.LeaderReads;
import io.ringrift.agent.gateway.reads.ReadBarrier;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.forward.Outcome;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderReadsTest {
    private static final Command.Read KEY = new Command.GetKey("key");
    private static final byte[] DOCUMENT = {'1'};

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final InstantLog log = new InstantLog();
    private final BlockingQueue<Consumer<Boolean>> rounds = new LinkedBlockingQueue<>();
    private final LeaderReads reads = new LeaderReads(
            log,
            new ReadBarrier(vertx, log),
            new AnswerLimit(vertx, () -> Duration.ZERO, log),
            new Intake(vertx, log)::submit);

    @AfterEach
    void end() {
        vertx.close().await();
    }

    @Test
    void readsThatArriveDuringARoundShareTheNext() throws Exception {
        log.voters = rounds::add;
        Future<byte[]> early = read(KEY);
        Consumer<Boolean> first = nextRound();
        List<Future<byte[]>> late = List.of(read(KEY), read(KEY));

        first.accept(true);
        nextRound().accept(false);

        assertThat(result(early)).isNotEmpty();
        late.forEach(read -> assertThatThrownBy(() -> result(read)).hasMessageContaining("did not confirm"));
        assertThat(rounds).isEmpty();
    }

    @Test
    void waitingIsBoundedInNumberAndTime() throws Exception {
        log.voters = rounds::add;
        Future<byte[]> unconfirmed = read(KEY);
        nextRound();
        Promise<byte[]> tooMany = Promise.promise();
        loop.runOnContext(turn -> Stream.generate(() -> reads.read(KEY, OptionalLong.empty()))
                .limit(20_000)
                .toList()
                .getLast()
                .onComplete(tooMany));

        assertThatThrownBy(() -> result(tooMany.future())).hasMessageContaining("already waiting");
        assertThatThrownBy(() -> result(unconfirmed)).hasMessageContaining("did not confirm");
    }

    @Test
    void aStaleEpochIsRefused() throws Exception {
        log.beginEpoch();
        assertThat(((Answer.Refusal) Answer.decode(result(read(KEY, OptionalLong.of(0))))).code())
                .isEqualTo(Answer.Code.STALE_EPOCH);
    }

    /** Claims and retentions expire meanwhile, and leaders change. */
    @Test
    void aReadGetsTheAnswerThatTheLogWouldGive() throws Exception {
        Random random = new Random(Long.getLong("ringrift.seed", 0));
        AtomicLong now = new AtomicLong(1_000_000);
        log.clock = now::get;
        List<Command.Read> kinds = List.of(
                new Command.ListWork(Optional.empty(), Optional.empty(), Optional.empty(), 100),
                new Command.GetWork("0"),
                new Command.CountWork(),
                new Command.ListJobs(Optional.empty(), Optional.empty(), 100));
        for (int step = 0; step < 2_000; step++) {
            change(random, now.get(), step >= 1_000);
            now.addAndGet(random.nextInt(30) == 0 ? Duration.ofDays(8).toMillis() : random.nextInt(1_000));
            Command.Read read = kinds.get(random.nextInt(kinds.size()));

            byte[] answer = result(read(read));
            long entries = log.readLocal(ReplicatedState::entries);
            result(read(read));

            assertThat(log.readLocal(ReplicatedState::entries)).isEqualTo(entries);
            assertThat(answer).as("%s in step %d", read, step).isEqualTo(logged(read));
        }
    }

    private void change(Random random, long now, boolean mayUpgrade) {
        String id = Integer.toString(random.nextInt(6));
        var terms = new Command.Terms(random.nextInt(2) * 2_000L, random.nextInt(2) * (now + 1_500), 0, List.of());
        var item = new Command.NewWork(Optional.of(id), "t", DOCUMENT, 0, 2, 5_000, terms);
        switch (random.nextInt(mayUpgrade ? 8 : 7)) {
            case 0, 1 -> logged(new Command.AddWork(List.of(item)));
            case 2, 3 -> logged(new Command.ClaimWork("node", Set.of(), 1));
            case 4 -> logged(new Command.CancelWork(id));
            case 5 -> {
                logged(new Command.AssignJob(id, "node", DOCUMENT));
                logged(new Command.StartJob(id, Optional.empty()));
                logged(new Command.EndJob(id, Optional.empty(), true, DOCUMENT));
            }
            case 6 -> log.beginEpoch();
            default -> logged(new QueueCommands.Upgrade());
        }
    }

    private byte[] logged(Command command) {
        List<Outcome> outcomes = log.submit(List.of(StateRequest.of(command).encode()))
                .toCompletableFuture()
                .join();
        return ((Outcome.Answered) outcomes.getFirst()).answer();
    }

    private Future<byte[]> read(Command.Read read) {
        return read(read, OptionalLong.empty());
    }

    private Future<byte[]> read(Command.Read read, OptionalLong epoch) {
        Promise<byte[]> answer = Promise.promise();
        loop.runOnContext(turn -> reads.read(read, epoch).onComplete(answer));
        return answer.future();
    }

    private Consumer<Boolean> nextRound() throws InterruptedException {
        return rounds.poll(30, TimeUnit.SECONDS);
    }

    private static byte[] result(Future<byte[]> read) throws Exception {
        return read.await(30, TimeUnit.SECONDS);
    }
}
