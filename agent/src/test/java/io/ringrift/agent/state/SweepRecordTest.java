package io.ringrift.agent.state;

import static io.ringrift.agent.state.RecordedSweeps.TYPE;
import static io.ringrift.agent.state.RecordedSweeps.bulk;
import static io.ringrift.agent.state.RecordedSweeps.submit;
import static io.ringrift.agent.state.Replica.json;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.state.backup.RestorePlan;
import io.ringrift.agent.state.codec.NewerFormatException;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Disposition;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.EndCursor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class SweepRecordTest {
    private final SweepReplica queue = new SweepReplica();
    private final Replica replica = queue.replica;

    @Test
    void countsOutliveForgottenItemsAndARerunCountsOnce() {
        SweepCommands.Submit all = submit("s", 1, 150, 0, false).withSize(OptionalLong.of(200));
        queue.ask(all);
        EndCursor start = queue.ended("", EndCursor.NOW, 1).cursor();
        completeAll(270_000);

        long forgotten = progress("s").sweep().gone().completed();
        assertThat(forgotten).isPositive();
        assertThat(progress("s").count(Status.COMPLETED)).isEqualTo(150 - forgotten);
        assertThat(progress("s").sweep().size()).hasValue(200);
        assertThat(queue.ask(new QueueCommands.ReadEnded(Filter.of("").ofSweep("s"), true, start, 1)))
                .matches(answer -> ((QueueAnswers.Ended) answer).missed());
        assertThat(count(all.withSkipsForgotten(true), Disposition.FORGOTTEN)).isEqualTo(forgotten);
        assertThat(count(all.withDryRun(true), Disposition.CREATED_AGAIN)).isEqualTo(forgotten);
        assertThat(progress("s").count(Status.PENDING)).isZero();
        assertThat(count(all, Disposition.CREATED_AGAIN)).isEqualTo(forgotten);
        assertThat(progress("s").submitted()).isEqualTo(150);
        assertThat(progress("s").sweep().gone().total()).isZero();
    }

    @Test
    void aSnapshotOrBackupWithAnUnknownFieldIsRefused() throws IOException {
        replica.writing(EntryKinds.SAFE_RESULTS);
        queue.ask(submit("s", 1, 1, 0, false).withDigest("digest"));
        byte[] snapshot = replica.snapshot();
        // Field 6 becomes field 99. Its key takes another byte, and the rows are read before the checksum.
        byte[] newer = new String(snapshot, ISO_8859_1)
                .replace("\062\006digest", "\232\006\006digest")
                .getBytes(ISO_8859_1);
        var backup = new ByteArrayOutputStream();
        try (var packed = new GZIPOutputStream(backup)) {
            packed.write(newer);
        }

        assertThatThrownBy(() -> replica.state.readSnapshot(new ByteArrayInputStream(newer)::read))
                .isInstanceOf(NewerFormatException.class)
                .hasMessageContaining("field 99, which a newer agent wrote");
        assertThatThrownBy(() -> RestorePlan.of(new ArrayDeque<>(List.of(backup.toByteArray())), 0, 1 << 30))
                .hasMessageContaining("field 99, which a newer agent wrote");
        assertThat(replica.snapshot()).isEqualTo(snapshot);
    }

    @Test
    void aNewNumberBetweenOthersTakesNothingFromTheCounts() {
        queue.ask(submit("s", 1, 1, 0, false));
        queue.ask(submit("s", 3, 3, 0, false));
        queue.ask(new Command.DeleteWork("s-1"));

        assertThat(count(submit("s", 2, 2, 0, false), Disposition.CREATED)).isOne();
        assertThat(progress("s").sweep().gone().deleted()).isOne();
        assertThat(count(submit("s", 1, 3, 0, false), Disposition.CREATED_AGAIN))
                .isOne();
        assertThat(progress("s").submitted()).isEqualTo(3);
    }

    @Test
    void otherWorkUnderTheNameIsRefusedWholeWithTheDifference() {
        queue.ask(submit("s", 2, 3, 1, false).withDigest("first"));
        byte[] before = replica.snapshot();

        assertThat(refusal(submit("s", 1, 4, 2, false)))
                .contains("s-2 has the config \"x\", not \"xx\"", "delete --sweep s");
        assertThat(refusal(submit("s", 4, 4, 1, false).withTemplate(SweepReplica.work("", "other"))))
                .contains("the work_type train, not other");
        assertThat(refusal(submit("s", 4, 4, 1, false)
                        .withTemplate(new Command.NewWork(Optional.empty(), TYPE, json("{}"), 7, 3, 1))))
                .contains("priority 50, not 7");
        assertThat(replica.snapshot()).isEqualTo(before);

        queue.ask(submit("s", 2, 2, 1, false).withDigest("shorter"));
        assertThat(progress("s").sweep().digest()).isEqualTo("first");
        assertThat(count(submit("s", 0, 5, 1, false).withDigest("longer"), Disposition.CREATED))
                .isEqualTo(4);
        assertThat(progress("s").sweep().digest()).isEqualTo("longer");
    }

    @Test
    void aSweepIsSelectedExactlyAndItsDeletionFreesTheName() {
        queue.ask(submit("lr", 1, 2, 0, false));
        queue.ask(submit("lr-large", 1, 2, 0, false));
        queue.ask(submit("lr-1", 1, 2, 0, false));
        assertThat(names("lr-")).containsExactlyInAnyOrder("lr", "lr-large", "lr-1");
        assertThat(names("lr-l")).containsExactly("lr-large");

        queue.ask(bulk(Action.DELETE, "lr"));
        assertThat(names("")).containsExactlyInAnyOrder("lr-large", "lr-1");
        assertThat(replica.state.work().size()).isEqualTo(4);

        completeAll(0);
        replica.pass(2 * 86_400);
        assertThat(progress("lr-1").sweep().gone().completed()).isEqualTo(2);
        assertThat(count(
                        submit("lr-1", 1, 2, 0, false).withSkipsForgotten(true).withDryRun(true),
                        Disposition.CREATED_AGAIN))
                .isEqualTo(2);
        queue.bulk(Action.DELETE, "lr-1-", Optional.empty());
        assertThat(names("")).containsExactly("lr-large");
        replica.pass(7 * 86_400);
        assertThat(names("")).isEmpty();
    }

    @Test
    void theOldestRecordWithoutPinnedItemsMakesRoom() {
        SweepLimits two = new SweepLimits(20, 75, 50, 33, 1, 1, 1, 2, 1);
        queue.ask(new RoomCommands.Limit(0, 1 << 20, 2));
        queue.ask(submit("a", 1, 1, 0, false).withLimits(two));
        queue.ask(submit("b", 1, 1, 0, false).withLimits(two));
        assertThat(refusal(submit("c", 1, 1, 0, false).withLimits(two))).contains("2 sweeps have unfinished items");

        queue.complete(queue.start("w", TYPE).orElseThrow(), 0);
        queue.ask(submit("c", 1, 1, 0, false).withLimits(two));

        assertThat(names("")).containsExactlyInAnyOrder("b", "c");
        assertThat(queue.get("a-1").isOfSweep()).isFalse();
    }

    @Test
    void theFirstFailedAttemptShowsInTheRecord() {
        queue.ask(submit("s", 1, 300, 0, true));
        queue.fail(queue.start("w", TYPE).orElseThrow(), json("\"KeyError: 'lr'\""), true);
        assertThat(progress("s").sweep().failures()).isEqualTo(new Sweep.Failures(1, "s-1", "KeyError: 'lr'"));
    }

    @Test
    void aRefusalNamesTheSweepThatHoldsTheRoomAndItsCommandWorks() {
        replica.writing(EntryKinds.SWEEPS);
        queue.ask(submit("big", 1, 100, 0, true));
        completeAll(270_000);
        SweepCommands.Submit other = submit("other", 1, 8, 900_000, true);

        assertThat(refusal(other)).contains("big (", "ringrift work release --sweep big");
        queue.ask(bulk(Action.ACKNOWLEDGE, "big"));
        assertThat(count(other, Disposition.CREATED)).isEqualTo(8);
    }

    @Test
    void itemsOfAnEarlierReleaseAreAdoptedAndSurviveTheWayBack() throws IOException {
        replica.writing(EntryKinds.SWEEPS);
        queue.ask(new Command.AddWork(
                List.of(new Command.NewWork(Optional.of("s-1"), TYPE, SweepReplica.document(0), 50, 3, 1_000))));
        queue.ask(submit("s", 1, 2, 0, true));
        assertThat(progress("s").submitted()).isEqualTo(2);
        assertThat(replica.snapshot()[0]).isEqualTo((byte) Formats.TAGGED);

        byte[] forOlderAgent = Answer.readableBy(
                EntryKinds.SWEEPS,
                replica.ask("key", new Command.CancelWork("s-2")).encode());
        assertThat(Answer.version(forOlderAgent)).isEqualTo(Formats.SWEEPS);
        assertThat(((Answer.Work) Answer.decode(forOlderAgent)).item().status()).isEqualTo(Status.CANCELLED);

        queue.ask(new Command.DowngradeTo(EntryKinds.SWEEPS));
        assertThat(replica.snapshot()[0]).isEqualTo((byte) Formats.SWEEPS);
        assertThat(replica.state.appliedKind()).isEqualTo(EntryKinds.SWEEPS);
        assertThat(queue.get("s-2").timeline().holdMillis()).isPositive();
    }

    @Test
    void aBackupKeepsTheRecordsAndARestoreRaisesTheCounters() throws IOException {
        queue.ask(submit("s", 1, 3, 0, true).withSize(OptionalLong.of(9)));
        queue.complete(queue.start("w", TYPE).orElseThrow(), 10);
        queue.ask(new Command.PutKey("k", json("1"), OptionalLong.empty()));
        queue.ask(new Command.AssignJob("j", "n", json("{}")));
        queue.ask(new Command.AcquireLock("l", "o", Optional.of("h"), 60_000));
        queue.ask(new Command.LimitType(TYPE, OptionalLong.of(0)));
        replica.cordon("n", "o", OptionalLong.empty());
        assertThat(Replica.snapshot(Replica.restored(replica.snapshot()))).isEqualTo(replica.snapshot());

        Replica other = new Replica();
        assertThat(other.restore(Replica.backup(replica.state))).isInstanceOf(Answer.Done.class);

        assertThat(RecordedSweeps.progress(other, "s")).isEqualTo(progress("s"));
        assertThat(((Answer.Value) other.ask(new Command.GetKey("k"))).value().version())
                .isGreaterThan(1_000_000);
        assertThat(((Answer.Held) other.ask(new Command.GetLock("l"))).lock().token())
                .isGreaterThan(1_000_000);
    }

    @Test
    void aTokenReadsOnlyItsTypesAndKeepsOnlyItsOwnSweepAlive() {
        queue.ask(submit("s", 1, 1, 0, false));
        Scope otherType = new Scope(Set.of("other"), Optional.empty());
        assertThat(refusal(new SweepCommands.Get("s", otherType))).contains("There is no sweep s");
        assertThat(queue.ask(new SweepCommands.Search("", otherType, 9)))
                .isEqualTo(new SweepCommands.Found(List.of(), 0));
        queue.ask(new SweepCommands.Heartbeat("s", new Scope(Set.of(), Optional.of("ci"))));
        assertThat(progress("s").reading()).isFalse();
    }

    private void completeAll(int bytes) {
        for (Optional<WorkItem> item = queue.start("w", TYPE); item.isPresent(); item = queue.start("w", TYPE)) {
            queue.complete(item.get(), bytes);
        }
    }

    private SweepCommands.Progress progress(String name) {
        return RecordedSweeps.progress(replica, name);
    }

    private long count(SweepCommands.Submit submit, Disposition disposition) {
        return ((SweepCommands.Submitted) queue.ask(submit))
                .receipts().stream()
                        .map(Receipt::disposition)
                        .filter(disposition::equals)
                        .count();
    }

    private String refusal(Command command) {
        return ((Answer.Refusal) queue.ask(command)).message();
    }

    private List<String> names(String prefix) {
        return ((SweepCommands.Found) queue.ask(new SweepCommands.Search(prefix, Scope.ALL, 100)))
                .sweeps().stream().map(found -> found.sweep().name()).toList();
    }
}
