package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.backup.Backup;
import io.ringrift.agent.state.backup.BackupFile;
import io.ringrift.agent.state.backup.FinishedUpload;
import io.ringrift.agent.state.backup.RestorePlan;
import io.ringrift.agent.state.backup.StateHeap;
import io.ringrift.agent.state.backup.StateMemory;
import io.ringrift.agent.state.finished.ArchiveDisk;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.SlowSteps;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.room.RoomPlanner;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A replicated state as its leader sees it: every request is an entry of its own, at the time that the test says. */
public final class Replica {
    public static final byte[] NOTHING = json("null");
    static final long DEFAULT_HEAP_BYTES = 127L << 20;

    public final ReplicatedState state;
    public long epoch = 1;
    public long now = 1_000_000;
    private int usualKind = EntryKinds.USUAL;

    public Replica() {
        this(StateHeap.unlimited());
    }

    public Replica(StateHeap heap) {
        this(heap, SlowSteps.DIRECT);
    }

    public Replica(StateHeap heap, SlowSteps slow) {
        this(heap, slow, ArchiveDisk.NONE);
    }

    public Replica(StateHeap heap, SlowSteps slow, ArchiveDisk disk) {
        state = new ReplicatedState(heap, slow, disk);
        state.apply(ReplicatedState.begin(epoch, "n1"));
    }

    /** Writes entries of an older kind from now on, as stored logs have them. A request may raise its entry's kind. */
    public Replica writing(int kind) {
        usualKind = kind;
        return this;
    }

    public static byte[] json(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8);
    }

    public static byte[] backup(ReplicatedState state) {
        return backup(state.backup());
    }

    /** All that is left of it. */
    public static byte[] backup(Backup backup) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            for (byte[] piece = backup.next(); piece.length > 0; piece = backup.next()) {
                all.write(piece);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return all.toByteArray();
    }

    /** Of an agent with more memory than usual. */
    public static RestorePlan plan(byte[] backup) throws IOException {
        return plan(backup, 1_800_000_000_000L);
    }

    public static RestorePlan plan(byte[] backup, long nowMillis) throws IOException {
        return RestorePlan.of(new ArrayDeque<>(List.of(backup)), nowMillis, StateMemory.roomBytes(256 << 20));
    }

    /** The commands that restore a backup with its finished work. */
    public static List<Command> restoreCommands(byte[] backup) throws IOException {
        long id = 7;
        BackupFile file = BackupFile.open(new ByteArrayInputStream(backup)::read);
        ByteArrayOutputStream first = new ByteArrayOutputStream();
        byte[] buffer = new byte[1_000];
        for (int count = file.heapPart().read(buffer, 0, 1_000);
                count >= 0;
                count = file.heapPart().read(buffer, 0, 1_000)) {
            first.write(buffer, 0, count);
        }
        RestorePlan plan = plan(first.toByteArray());
        FinishedUpload finished = new FinishedUpload(file, plan);
        List<Command> commands = new ArrayList<>(List.of(plan.opening(id)));
        for (var piece = finished.next(id); piece.isPresent(); piece = finished.next(id)) {
            commands.add(piece.get());
        }
        for (int piece = 1; !plan.isComplete(); piece++) {
            commands.add(plan.next(id, piece));
        }
        return commands;
    }

    /** Restores a backup with its finished work, and returns the last answer. */
    public Answer restore(byte[] backup) throws IOException {
        return restoreCommands(backup).stream().map(this::ask).toList().getLast();
    }

    /** Applies every piece, and returns the last answer. */
    public Answer restore(RestorePlan plan) throws IOException {
        Answer answer;
        int piece = 0;
        do {
            answer = ask(plan.next(7, piece++));
        } while (!plan.isComplete());
        return answer;
    }

    /** As a leader lets it pass, which writes an entry when something is due. */
    public void pass(long seconds) {
        long end = now + seconds * 1000;
        while (state.nextDeadlineMillis().orElse(end) < end) {
            now = state.nextDeadlineMillis().getAsLong();
            ask(new Command.Tick());
        }
        now = end;
        ask(new Command.Tick());
    }

    public Answer ask(Command command) {
        return ask(StateRequest.of(command));
    }

    public Answer ask(String key, Command command) {
        return ask(new StateRequest(Optional.of(new StateRequest.Once.Key(key, false)), OptionalLong.empty(), command));
    }

    /** Also proposes what the leader then decides about finished work, which has the least room unless a test sets it. */
    Answer askAndPlanRoom(Command command) {
        Answer answer = ask(command);
        if (usualKind >= EntryKinds.ARCHIVE && state.work().archived().limit().equals(RoomCommands.Limit.UNKNOWN)) {
            ask(StateMemory.finishedRoom(DEFAULT_HEAP_BYTES, 0));
        }
        for (List<Command> due = dueForRoom(); !due.isEmpty(); due = dueForRoom()) {
            due.forEach(this::ask);
        }
        return answer;
    }

    private List<Command> dueForRoom() {
        return RoomPlanner.next(state.work(), state.finishedLimit());
    }

    /** The first leaders raised the kind once the state was nearly full. */
    private int kind() {
        boolean isNearlyFull = state.bytes() > Math.min(state.limitBytes(), Budget.MAX_BYTES) / 4 * 3;
        return isNearlyFull ? Math.max(usualKind, EntryKinds.ROOM) : usualKind;
    }

    public Answer ask(StateRequest request) {
        Applied applied = state.apply(ReplicatedState.batch(kind(), epoch, now, List.of(request.encode())));
        assertThat(applied.accepted()).isTrue();
        try {
            return Answer.decode(applied.results().getFirst());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    public WorkItem add(String id, int priority) {
        return add(new Command.NewWork(Optional.of(id), "train", json("{}"), priority, 3, 3_600_000));
    }

    public WorkItem add(Command.NewWork work) {
        return ((Answer.Added) ask(new Command.AddWork(List.of(work)))).items().getFirst();
    }

    /** Adds work with one attempt and a heartbeat of a minute, as the clients do. */
    public WorkItem add(String id, String type, String... dependsOn) {
        Command.Terms terms = new Command.Terms(60_000, 0, 0, List.of(dependsOn), dependsOn.length > 0);
        return add(new Command.NewWork(Optional.of(id), type, json("{}"), 50, 1, 3_600_000, terms));
    }

    /** Claims and starts the next work. */
    public WorkItem start(String node) {
        return ((Answer.Work) ask(new Command.StartWork(claim(node, 1).getFirst(), node))).item();
    }

    public Answer cordon(String node, String owner, OptionalLong ttlMillis) {
        return ask(new Command.CordonNode(node, owner, Optional.empty(), ttlMillis, false));
    }

    public List<String> claim(String node, int max) {
        return ((Answer.Claimed) ask(new Command.ClaimWork(node, Set.of(), max)))
                .items().stream().map(WorkItem::id).toList();
    }

    public WorkItem work(String id) {
        return ((Answer.Work) ask(new Command.GetWork(id))).item();
    }

    public byte[] snapshot() {
        return snapshot(state);
    }

    public static byte[] snapshot(ReplicatedState state) {
        var out = new ByteArrayOutputStream();
        try {
            state.snapshot().writeTo(out::write);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return out.toByteArray();
    }

    public static ReplicatedState restored(byte[] snapshot) throws IOException {
        ReplicatedState state = new ReplicatedState();
        state.readSnapshot(new ByteArrayInputStream(snapshot)::read);
        return state;
    }

    /** Applies an entry that changes nothing but the rules. */
    public static void switchToTodaysRules(ReplicatedState state) {
        byte[] tick = StateRequest.of(new Command.Tick()).encode();
        state.apply(ReplicatedState.batch(EntryKinds.USUAL, state.epoch(), state.nowMillis(), List.of(tick)));
    }

    public static Answer.Code code(Answer answer) {
        return ((Answer.Refusal) answer).code();
    }
}
