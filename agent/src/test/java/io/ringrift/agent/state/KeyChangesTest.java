package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.kv.KeyWaiters;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.KeyCursor;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What the state says of keys that changed after a cursor, and whom it wakes. */
class KeyChangesTest {
    private final Replica replica = new Replica();

    private void put(String key) {
        replica.ask(new Command.PutKey(key, Replica.json("1"), OptionalLong.empty()));
    }

    private static Command.WatchKeys watch(String prefix, KeyCursor after) {
        return new Command.WatchKeys(prefix, false, Optional.of(after), 2);
    }

    /** Goes through both codecs, as a forwarded request does. */
    private static Answer read(ReplicatedState state, Command.WatchKeys watch) throws IOException {
        Command sent = StateRequest.decode(StateRequest.of(watch).encode()).command();
        return Answer.decode(
                state.read((Command.Read) sent, OptionalLong.empty()).encode());
    }

    private KeyCursor cursor() throws IOException {
        return ((Answer.Changes) read(replica.state, new Command.WatchKeys("", false, Optional.empty(), 1))).cursor();
    }

    private static List<String> keys(Answer answer) {
        return ((Answer.Changes) answer)
                .changes().stream()
                        .map(change -> (change.value().isEmpty() ? "-" : "") + change.key())
                        .toList();
    }

    private static String reason(Answer answer) {
        assertThat(Replica.code(answer)).isEqualTo(Answer.Code.CURSOR_EXPIRED);
        return ((Answer.Refusal) answer).details().get("reason");
    }

    @Test
    void pagesHoldEachChangedKeyOnceAndNothingThatWasRefused() throws IOException {
        KeyCursor start = cursor();
        List.of("a/1", "a/2", "b", "a/3", "a/1").forEach(this::put);
        replica.ask(new Command.DeleteKey("a/3", OptionalLong.empty()));
        replica.ask(new Command.DeleteKey("a/missing", OptionalLong.empty()));
        replica.ask(new Command.PutKey("a/2", Replica.NOTHING, OptionalLong.of(99)));

        Answer.Changes first = (Answer.Changes) read(replica.state, watch("a/", start));
        Answer.Changes second = (Answer.Changes) read(replica.state, watch("a/", first.cursor()));

        assertThat(keys(first)).containsExactly("a/2", "a/1");
        assertThat(keys(second)).containsExactly("-a/3");
        assertThat(List.of(first.more(), second.more())).containsExactly(true, false);
        assertThat(keys(read(replica.state, watch("a/", second.cursor())))).isEmpty();
        assertThat(keys(read(replica.state, new Command.WatchKeys("a/", true, Optional.of(start), 2))))
                .isEmpty();
    }

    @Test
    void aVoterThatLoadedASnapshotKnowsLaterCursorsOnly() throws IOException {
        put("a");
        KeyCursor early = cursor();
        put("b");
        ReplicatedState other = Replica.restored(replica.snapshot());
        byte[] write = StateRequest.of(new Command.PutKey("c", Replica.NOTHING, OptionalLong.empty()))
                .encode();
        byte[] entry = ReplicatedState.batch(1, replica.now + 1, List.of(write));
        replica.state.apply(entry);
        other.apply(entry);
        KeyCursor late = cursor();
        put("dropped by a recovery");
        KeyCursor lost = cursor();

        other.apply(ReplicatedState.begin(2, "n2"));
        other.apply(ReplicatedState.batch(2, replica.now + 1, List.of(write)));

        assertThat(keys(read(other, watch("", late)))).containsExactly("c");
        assertThat(reason(read(other, watch("", early)))).isEqualTo("too_old");
        assertThat(reason(read(other, watch("", lost)))).isEqualTo("unknown");
    }

    @Test
    void aRestoreEndsEarlierCursorsAndWakesTheirWaiters() throws IOException {
        put("a");
        KeyCursor before = cursor();
        KeyWaiters<String> waiters = new KeyWaiters<>();
        waiters.add(watch("other", before), "waiter");

        replica.restore(Replica.plan(Replica.backup(replica.state)));

        assertThat(waiters.call(replica.state.journal())).containsExactly("waiter");
        assertThat(reason(read(replica.state, watch("", before)))).isEqualTo("restored");
        assertThat(keys(read(replica.state, watch("", cursor())))).isEmpty();
    }

    @Test
    void onlyThoseWhoWaitForAKeyAreCalled() throws IOException {
        KeyWaiters<String> waiters = new KeyWaiters<>();
        for (String prefix : List.of("", "a/", "a/12", "a/123", "b")) {
            waiters.add(watch(prefix, cursor()), prefix + "*");
            waiters.add(new Command.WatchKeys(prefix, true, Optional.of(cursor()), 1), prefix);
        }

        put("a/12");

        assertThat(waiters.call(replica.state.journal())).containsExactlyInAnyOrder("*", "a/*", "a/12*", "a/12");
        assertThat(waiters.size()).isEqualTo(6);
    }

    @Test
    void aWaitersCursorIsRenewedBeforeOtherKeysPushItOut() throws IOException {
        KeyCursor start = cursor();
        KeyWaiters<Command.WatchKeys> waiters = new KeyWaiters<>();
        waiters.add(watch("quiet", start), watch("quiet", start));
        int renewals = 0;

        for (int i = 0; i < 3_000; i++) {
            put("x".repeat(500) + i);
            for (Command.WatchKeys called : waiters.call(replica.state.journal())) {
                Command.WatchKeys next = called.from(((Answer.Changes) read(replica.state, called)).cursor());
                waiters.add(next, next);
                renewals++;
            }
        }

        assertThat(renewals).isBetween(3, 13);
        assertThat(reason(read(replica.state, watch("quiet", start)))).isEqualTo("too_old");
    }
}
