package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.code;
import static io.ringrift.agent.state.Replica.json;
import static io.ringrift.agent.state.Replica.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.Code;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.tables.StateUse;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is finished never keeps anything out, and what ends something is always taken. */
class RoomTest {
    private static final int PIECES = Integer.getInteger("ringrift.room.pieces", 30_000);

    private final Replica replica = new Replica();

    private static byte[] large(int bytes) {
        byte[] document = new byte[bytes];
        Arrays.fill(document, (byte) '1');
        return document;
    }

    private static Command.NewWork work(String id, int bytes) {
        return new Command.NewWork(Optional.of(id), "t", large(bytes), 50, 3, 3_600_000);
    }

    private Answer finish(String id, int bytes) {
        replica.ask(new Command.StartWork(id, "n1"));
        return replica.ask(new Command.CompleteWork(id, "n1", large(bytes)));
    }

    /** Until no key of the smallest size has room. */
    private void fill() {
        int key = 0;
        for (int bytes = 1 << 20; bytes > 0; bytes /= 2) {
            while (put("rest-" + key, bytes) instanceof Answer.Version) {
                key++;
            }
        }
    }

    private Answer put(String key, int bytes) {
        return replica.ask(new Command.PutKey(key, large(bytes), OptionalLong.empty()));
    }

    @Test
    void theOldestFinishedWorkAndJobsMakeRoom() {
        replica.writing(EntryKinds.FIRST);
        replica.ask(new Command.AssignJob("job", "n1", json("{}")));
        replica.ask(new Command.EndJob("job", Optional.empty(), false, large(9_000)));
        for (int i = 0; i < 3_000; i++) {
            replica.now += 10;
            assertThat(replica.add(work("w" + i, 9_000)).status()).isEqualTo(Status.PENDING);
            replica.claim("n1", 1);
            assertThat(finish("w" + i, 9_000)).isInstanceOf(Answer.Work.class);
        }
        assertThat(replica.state.sizes().get("bytes")).isBetween(Budget.MAX_BYTES / 10 * 9, Budget.MAX_BYTES);
        assertThat(replica.state.sizes()).containsEntry("jobs", 0L);
        assertThat(code(replica.ask(new Command.GetWork("w0")))).isEqualTo(Code.NOT_FOUND);
        assertThat(replica.work("w2999").outcome()).hasSize(9_000);
    }

    @Test
    void whatIsUnderWayEndsHoweverFullTheStateIs() {
        Answer.Held lock = (Answer.Held) replica.ask(new Command.AcquireLock("l", "o", 60_000));
        replica.ask(new Command.AssignJob("j", "n1", json("{}")));
        List.of("done", "failed", "pending").forEach(id -> replica.add(id, 50));
        replica.claim("n1", 2);
        fill();
        assertThat(code(replica.ask(new Command.AcquireLock("m", "o", 60_000)))).isEqualTo(Code.LIMIT_EXCEEDED);

        assertThat(finish("done", 1 << 20)).isInstanceOf(Answer.Work.class);
        assertThat(replica.work("done").outcome()).as("kept, too").hasSize(1 << 20);
        replica.ask(new Command.FailWork("failed", "n1", large(1 << 20)));
        assertThat(replica.work("failed").status()).isEqualTo(Status.PENDING);
        assertThat(text(replica.work("failed").outcome())).contains("state is full");
        assertThat(replica.ask(new Command.EndJob("j", Optional.empty(), false, large(1_000))))
                .isInstanceOf(Answer.JobState.class);
        assertThat(replica.ask(new Command.ReleaseLock("l", "o", lock.lock().token())))
                .isInstanceOf(Answer.Held.class);
        assertThat(replica.state.sizes().get("bytes")).isLessThan(Budget.MAX_BYTES / 8 * 9);
    }

    @Test
    void whatCountsAgainstTheLimitIsWhatIsNotFinished() {
        replica.add(work("open", 100_000));
        long open = replica.state.use().bytes();
        assertThat(open).isBetween(100_000L, 110_000L);

        replica.add(work("done", 100_000));
        assertThat(replica.state.use().bytes()).isGreaterThan(open + 100_000);
        replica.claim("n1", 2);
        assertThat(finish("done", 100_000)).isInstanceOf(Answer.Work.class);

        StateUse use = replica.state.use();
        assertThat(use.bytes()).isEqualTo(open);
        assertThat(use.limitBytes()).isEqualTo(Budget.MAX_BYTES);
        assertThat(use.work())
                .isEqualTo(Map.of(
                        Status.PENDING, 0L,
                        Status.CLAIMED, 1L,
                        Status.RUNNING, 0L,
                        Status.COMPLETED, 1L,
                        Status.FAILED, 0L,
                        Status.CANCELLED, 0L));
    }

    @Test
    void whatARefusalAdvisesWorks() {
        replica.add(work("pending", 2_000));
        fill();
        Answer refused = put("more", 1_000);
        assertThat(code(refused)).isEqualTo(Code.LIMIT_EXCEEDED);
        assertThat(((Answer.Refusal) refused).message()).contains("DELETE /kv/KEY", "DELETE /work/ID");

        assertThat(replica.ask(new Command.DeleteWork("pending"))).isInstanceOf(Answer.Work.class);
        assertThat(put("more", 1_000)).isInstanceOf(Answer.Version.class);
        replica.ask(new Command.DeleteKey("rest-0", OptionalLong.empty()));
        assertThat(put("and more", 1_000)).isInstanceOf(Answer.Version.class);
    }

    @Test
    void theLimitIsWhatTheVotersAgreedOn() throws IOException {
        fill();
        replica.ask(new Command.LimitState(2 * Budget.MAX_BYTES));
        assertThat(put("more", 1 << 20)).isInstanceOf(Answer.Version.class);
        ReplicatedState restored = Replica.restored(replica.snapshot());
        assertThat(Replica.snapshot(restored)).isEqualTo(replica.snapshot());

        replica.ask(new Command.LimitState(Budget.MAX_BYTES / 2));
        Answer refused = put("and more", 1);
        assertThat(((Answer.Refusal) refused).details())
                .containsEntry("limit_bytes", Long.toString(Budget.MAX_BYTES / 2));
        assertThat(put("more", 1)).as("what becomes smaller").isInstanceOf(Answer.Version.class);
    }

    @Test
    void whatNobodyHoldsCanBeDeleted() {
        List.of("a", "b").forEach(id -> replica.add(id, 50));
        replica.claim("n1", 1);
        assertThat(code(replica.ask(new Command.DeleteWork("a")))).isEqualTo(Code.WRONG_STATE);
        finish("a", 1);
        replica.ask(new Command.DeleteWork("a"));
        replica.ask(new Command.DeleteWork("b"));
        assertThat(code(replica.ask(new Command.DeleteWork("b")))).isEqualTo(Code.NOT_FOUND);
        assertThat(replica.claim("n1", 1)).isEmpty();

        replica.ask(new Command.AssignJob("j", "n1", json("{}")));
        assertThat(code(replica.ask(new Command.DeleteJob("j")))).isEqualTo(Code.WRONG_STATE);
        replica.ask(new Command.EndJob("j", Optional.empty(), false, json("1")));
        assertThat(replica.ask(new Command.DeleteJob("j"))).isInstanceOf(Answer.JobState.class);
        assertThat(replica.state.sizes()).containsEntry("bytes", 0L);
    }

    /** At the pace of 1,000,000 pieces a day, or as fast as the log takes them: {@code -Dringrift.room.pieces=1000000} for the whole day. */
    @Test
    @Tag("long")
    void aKeyWithEveryStepOfADayIsRefusedNothingAndTakesNoMoreMemory() throws IOException {
        replica.writing(EntryKinds.SAFE_RESULTS);
        long half = 0;
        for (int i = 0; i < PIECES; i++) {
            replica.now += 86;
            String id = "w" + i;
            byte[] config = json("{\"input\": \"s3://bucket/" + "x".repeat(900) + i + "\"}");
            ask(
                    "add-" + id,
                    new Command.AddWork(List.of(new Command.NewWork(Optional.of(id), "t", config, 50, 3, 60_000))));
            Command claim = new Command.ClaimWork("n1", Set.of(), 1);
            Answer claimed = ask("claim-" + id, claim);
            assertThat(((Answer.Claimed) ask("claim-" + id, claim))
                            .items()
                            .getFirst()
                            .config())
                    .as("a repeat has all of it")
                    .isEqualTo(((Answer.Claimed) claimed).items().getFirst().config());
            ask("start-" + id, new Command.StartWork(id, "n1"));
            Command complete = new Command.CompleteWork(id, "n1", large(900));
            Answer completed = ask("complete-" + id, complete);
            assertThat(ask("complete-" + id, complete).encode()).isEqualTo(completed.encode());
            half = i == PIECES / 2 ? replica.snapshot().length : half;
        }
        assertThat(replica.snapshot().length).isLessThan((int) (half * 1.05));
        String recent = "w" + (PIECES - 3_000);
        replica.ask("complete-" + recent, new Command.CompleteWork(recent, "n1", large(900)));
        assertThat(replica.ask("complete-" + recent, new Command.CompleteWork(recent, "n1", large(900))))
                .as("four minutes later it is still known")
                .isInstanceOf(Answer.Work.class);
    }

    private Answer ask(String key, Command command) {
        Answer answer = replica.ask(key, command);
        assertThat(answer).isNotInstanceOf(Answer.Refusal.class);
        return answer;
    }
}
