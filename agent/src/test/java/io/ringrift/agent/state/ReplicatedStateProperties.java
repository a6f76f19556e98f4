package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.backup.Backup;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.StateRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** What holds whatever is asked, in whatever order. */
public class ReplicatedStateProperties {
    private static final int ENTRIES = 300;

    @Property(tries = 200)
    void theSameEntriesMakeTheSameStateAlsoThroughASnapshot(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        ReplicatedState one = new ReplicatedState();
        ReplicatedState other = new ReplicatedState();
        for (byte[] entry : entries(random, random.nextBoolean(), random.nextBoolean())) {
            Applied here = one.apply(entry);
            Applied there = other.apply(entry);
            assertThat(there.accepted()).isEqualTo(here.accepted());
            assertThat(other.use()).isEqualTo(one.use());
            for (int i = 0; i < here.results().size(); i++) {
                assertThat(there.results().get(i))
                        .as(
                                "%s and %s",
                                Answer.decode(there.results().get(i)),
                                Answer.decode(here.results().get(i)))
                        .isEqualTo(here.results().get(i));
            }
            if (random.nextInt(40) == 0) {
                other = Replica.restored(Replica.snapshot(other));
            }
        }
        assertThat(Replica.snapshot(other)).isEqualTo(Replica.snapshot(one));
    }

    /** And so is a snapshot: also where what they hold is replaced or removed while they are written. */
    @Property(tries = 100)
    void aBackupIsOfTheMomentInWhichItWasBegun(@ForAll long seed) throws IOException {
        List<byte[]> entries = entries(new Random(seed), true, seed % 2 == 0);
        int half = entries.size() / 2;
        ReplicatedState state = new ReplicatedState();
        entries.subList(0, half).forEach(state::apply);
        byte[] then = Replica.backup(state);
        byte[] all = Replica.snapshot(state);

        Backup begun = state.backup();
        Snapshot snapshot = state.snapshot();
        entries.subList(half, entries.size()).forEach(state::apply);

        assertThat(Replica.backup(begun)).isEqualTo(then);
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        snapshot.writeTo(written::write);
        assertThat(written.toByteArray()).isEqualTo(all);
    }

    @Property(tries = 200)
    void nobodyGetsWhatAnotherHoldsAndCountersNeverGoBack(@ForAll long seed) throws IOException {
        ReplicatedState state = new ReplicatedState();
        Map<String, Long> tokens = new HashMap<>();
        Set<Long> given = new HashSet<>();
        long lastEpoch = 0;
        for (byte[] entry : entries(new Random(seed))) {
            Applied applied = state.apply(entry);
            assertThat(applied.epoch()).isGreaterThanOrEqualTo(lastEpoch);
            lastEpoch = applied.epoch();
            for (byte[] result : applied.results()) {
                if (Answer.decode(result) instanceof Answer.Held(var lock, var expires) && expires > 0) {
                    Long before = tokens.put(lock.name(), lock.token());
                    assertThat(before == null || before <= lock.token()).isTrue();
                    boolean fresh = given.add(lock.token());
                    assertThat(fresh || lock.token() == (before == null ? -1 : before))
                            .isTrue();
                }
            }
            assertThat(state.sizes().get("bytes")).isBetween(0L, Budget.MAX_BYTES / 8 * 9);
        }
        var counts = ((Answer.WorkCounts) state.read(new Command.CountWork(), OptionalLong.empty())).counts();
        assertThat(counts.stream().mapToLong(Long::longValue).sum())
                .isEqualTo(state.sizes().get("work"));
    }

    @Property(tries = 2000)
    void noBytesDoAnythingButBeRefused(@ForAll byte[] bytes) {
        ReplicatedState state = new ReplicatedState();
        byte[] before = Replica.snapshot(state);
        if (!accepted(state, bytes)) {
            assertThat(Replica.snapshot(state)).isEqualTo(before);
        }
        state.apply(ReplicatedState.begin(100, "n1"));
        Applied request = state.apply(ReplicatedState.batch(100, 1, List.of(bytes)));
        assertThat(request.results()).hasSize(request.accepted() ? 1 : 0);
    }

    private static boolean accepted(ReplicatedState state, byte[] entry) {
        try {
            return state.apply(entry).accepted();
        } catch (NewerEntryException newer) {
            assertThat(entry[0] & 0xFF).isGreaterThan(EntryKinds.HIGHEST_READ);
            return false;
        }
    }

    /** A log of some length, with everything in it that anybody may ask for. */
    public static List<byte[]> entries(Random random) {
        return entries(random, random.nextBoolean());
    }

    static List<byte[]> entries(Random random, boolean withSweeps) {
        return entries(random, withSweeps, false);
    }

    /** @param withArchive whether the rules change to today's after a third of the entries */
    static List<byte[]> entries(Random random, boolean withSweeps, boolean withArchive) {
        List<byte[]> entries = new ArrayList<>();
        long epoch = 1;
        long now = 0;
        entries.add(ReplicatedState.begin(epoch, "n1"));
        boolean withCordons = random.nextBoolean();
        for (int i = 0; i < ENTRIES; i++) {
            now += random.nextInt(3) == 0 ? random.nextInt(20_000) : 10;
            if (random.nextInt(30) == 0) {
                epoch += random.nextInt(3);
                entries.add(ReplicatedState.begin(epoch, node(random)));
            }
            List<byte[]> requests = new ArrayList<>();
            for (int k = random.nextInt(4); k >= 0; k--) {
                Command command = withCordons && random.nextInt(4) == 0 ? newerCommand(random) : command(random);
                if (withSweeps && i > ENTRIES / 10 && random.nextInt(4) == 0) {
                    command = RandomSweepCommands.next(random);
                }
                if (withArchive
                        && i > ENTRIES / 3
                        && (command instanceof QueueCommands.Downgrade || random.nextInt(5) == 0)) {
                    command = RandomRoomCommands.next(random, now);
                }
                byte[] request =
                        new StateRequest(once(random, 10L * i + 4 - k), fence(random, epoch), command).encode();
                requests.add(request);
                if (random.nextInt(10) == 0) {
                    requests.add(request);
                }
            }
            int kind = random.nextInt(4) == 0 ? EntryKinds.ROOM : EntryKinds.FIRST;
            entries.add(ReplicatedState.batch(kind, random.nextInt(20) == 0 ? epoch - 1 : epoch, now, requests));
        }
        return entries;
    }

    private static Optional<StateRequest.Once> once(Random random, long number) {
        return switch (random.nextInt(6)) {
            case 0 -> Optional.of(new StateRequest.Once.Key("key-" + random.nextInt(20), random.nextBoolean()));
            case 1 ->
                Optional.of(new StateRequest.Once.Attempt(
                        "agent-" + random.nextInt(3), number, Math.max(0, number - random.nextInt(10))));
            default -> Optional.empty();
        };
    }

    private static OptionalLong fence(Random random, long epoch) {
        return random.nextInt(10) == 0 ? OptionalLong.of(Math.max(0, epoch - random.nextInt(2))) : OptionalLong.empty();
    }

    private static Command command(Random random) {
        String id = "w" + random.nextInt(30);
        String name = "k" + random.nextInt(8);
        byte[] value = Replica.json("" + random.nextInt(1000));
        return switch (random.nextInt(24)) {
            case 0, 1, 2 ->
                new Command.AddWork(List.of(new Command.NewWork(
                        random.nextBoolean() ? Optional.of(id) : Optional.empty(),
                        "t" + random.nextInt(3),
                        value,
                        random.nextInt(100),
                        1 + random.nextInt(3),
                        1 + random.nextInt(60_000),
                        terms(random))));
            case 3, 4 ->
                new Command.ClaimWork(
                        node(random), random.nextBoolean() ? Set.of() : Set.of("t1", "t2"), 1 + random.nextInt(3));
            case 5 -> new Command.StartWork(id, node(random));
            case 6 -> new Command.CompleteWork(id, node(random), value);
            case 7 -> new Command.FailWork(id, node(random), value);
            case 8 ->
                new Command.PutKey(
                        name, value, random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextInt(4)));
            case 9 ->
                new Command.DeleteKey(
                        name, random.nextInt(3) > 0 ? OptionalLong.empty() : OptionalLong.of(random.nextInt(4)));
            case 10 -> new Command.AcquireLock(name, node(random), 1 + random.nextInt(30_000));
            case 11 -> new Command.ReleaseLock(name, node(random), random.nextInt(10));
            case 12 -> new Command.RenewLock(name, node(random), random.nextInt(10));
            case 13 -> new Command.AssignJob(id, node(random), Replica.json("{}"));
            case 14 ->
                random.nextBoolean()
                        ? new Command.StartJob(id, Optional.empty())
                        : new Command.EndJob(id, Optional.of(node(random)), random.nextBoolean(), value);
            case 15 -> new Command.DeleteWork(id);
            case 16 -> new Command.DeleteJob(id);
            case 17 -> new Command.CancelWork(id);
            case 18, 19 ->
                new Command.HeartbeatWork(
                        id,
                        node(random),
                        attempt(random),
                        random.nextBoolean() ? Optional.of(value) : Optional.empty());
            case 20 -> new Command.ReturnWork(id, node(random), random.nextInt(3));
            case 21 ->
                new Command.FailWork(
                        id,
                        node(random),
                        attempt(random),
                        value,
                        random.nextBoolean(),
                        random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextInt(9_000)));
            case 22 ->
                random.nextBoolean()
                        ? new Command.CompleteWork(id, node(random), attempt(random), value)
                        : new Command.StartWork(id, node(random), attempt(random));
            default -> random.nextBoolean() ? new Command.NodesDown(Set.of(node(random))) : new Command.Tick();
        };
    }

    /** A command of {@link EntryKinds#CORDONS}. */
    private static Command newerCommand(Random random) {
        String id = "w" + random.nextInt(30);
        String type = "t" + random.nextInt(3);
        OptionalLong number = random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextInt(3));
        return switch (random.nextInt(12)) {
            case 0, 1 ->
                new Command.InterruptWork(id, node(random), 1 + random.nextInt(2), Optional.of(Replica.json("1")));
            case 2 -> new Command.RetryWork(id);
            case 3 ->
                new Command.CordonNode(
                        node(random),
                        "o" + random.nextInt(2),
                        Optional.of("why"),
                        number.stream().map(n -> n * 30_000).findFirst(),
                        random.nextBoolean());
            case 4 -> new Command.UncordonNode(node(random), Optional.of("o0").filter(owner -> random.nextBoolean()));
            case 5 -> new Command.LimitType(type, number);
            case 6 -> new Command.PauseType(type, random.nextInt(3) == 0);
            case 7 -> {
                Set<String> gone = Set.of(node(random));
                yield random.nextBoolean()
                        ? new Command.NodesGone(gone, gone, Set.of())
                        : new Command.NodesGone(gone, Set.of(), gone);
            }
            case 8 -> random.nextBoolean() ? new Command.ListNodes() : new Command.CountTypes(Set.of());
            default ->
                new Command.AddWork(List.of(new Command.NewWork(
                        Optional.of(id),
                        type,
                        Replica.json("{}"),
                        50,
                        1,
                        60_000,
                        new Command.Terms(0, 0, 0, List.of("w" + random.nextInt(30)), true))));
        };
    }

    private static OptionalInt attempt(Random random) {
        return random.nextInt(3) == 0 ? OptionalInt.empty() : OptionalInt.of(random.nextInt(3));
    }

    private static Command.Terms terms(Random random) {
        return random.nextBoolean()
                ? Command.Terms.NONE
                : new Command.Terms(
                        random.nextInt(20_000),
                        random.nextInt(2_000_000),
                        random.nextInt(10_000),
                        random.nextInt(4) == 0 ? List.of("w" + random.nextInt(30)) : List.of());
    }

    private static String node(Random random) {
        return "n" + random.nextInt(4);
    }
}
