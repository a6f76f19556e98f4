package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.CommandTermsBuilder;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.KeyCursor;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Commands on the log. The numbers are part of every log that exists: they are never given to another command, and what stands in an entry of a kind that does
 * not have the command yet is unreadable, as it is to the agents of that time ({@link EntryKinds}).
 */
public final class CommandCodec {
    private static final int MAX_PAGE = 10_000;

    /** The lowest tag of the commands of {@link EntryKinds#CORDONS}. */
    private static final int FIRST_OF_CORDONS = 61;

    private CommandCodec() {}

    public static void write(Encoder out, Command command) throws IOException {
        switch (command) {
            case Command.PutKey(var key, var value, var version) ->
                out.tag(1).text(key).bytes(value).optional(version);
            case Command.DeleteKey(var key, var version)
            when version.isEmpty() -> out.tag(2).text(key);
            case Command.DeleteKey(var key, var version) -> out.tag(5).text(key).number(version.getAsLong());
            case Command.GetKey(var key) -> out.tag(3).text(key);
            case Command.ListKeys(var prefix, var after, var limit) ->
                out.tag(4).text(prefix).optional(after).number(limit);
            case Command.AddWork(var items)
            when Rules.neededBy(command) == EntryKinds.FIRST -> out.tag(10).many(items, CommandCodec::write);
            case Command.AddWork(var items)
            when Rules.neededBy(command) == EntryKinds.CORDONS ->
                out.tag(61).many(items, (to, work) -> {
                    write(to, work, work.terms());
                    to.tag(work.terms().keepsInputs() ? 1 : 0);
                });
            case Command.AddWork add when Rules.neededBy(add) == EntryKinds.SWEEPS -> QueueCommandCodec.write(out, add);
            case Command.AddWork(var items) -> out.tag(50).many(items, (to, work) -> write(to, work, work.terms()));
            case Command.ClaimWork claim
            when Rules.neededBy(claim) == EntryKinds.FIRST ->
                out.tag(11).text(claim.node()).texts(claim.types()).number(claim.max());
            case Command.ClaimWork claim -> QueueCommandCodec.write(out, claim);
            case Command.StartWork(var id, var node, var attempt)
            when attempt.isEmpty() -> out.tag(12).text(id).text(node);
            case Command.StartWork(var id, var node, var attempt) ->
                out.tag(51).text(id).text(node).number(attempt.getAsInt());
            case Command.CompleteWork(var id, var node, var attempt, var result)
            when attempt.isEmpty() -> out.tag(13).text(id).text(node).bytes(result);
            case Command.CompleteWork(var id, var node, var attempt, var result) ->
                out.tag(52).text(id).text(node).number(attempt.getAsInt()).bytes(result);
            case Command.FailWork fail
            when Rules.neededBy(fail) == EntryKinds.FIRST ->
                out.tag(14).text(fail.id()).text(fail.node()).bytes(fail.error());
            case Command.FailWork(var id, var node, var attempt, var error, var retry, var pause) ->
                attempt(out.tag(53).text(id).text(node), attempt)
                        .bytes(error)
                        .tag(retry ? 1 : 0)
                        .optional(pause);
            case Command.HeartbeatWork(var id, var node, var attempt, var progress) ->
                attempt(out.tag(54).text(id).text(node), attempt)
                        .many(progress.stream().toList(), Encoder::bytes);
            case Command.CancelWork(var id) -> out.tag(55).text(id);
            case Command.ReturnWork(var id, var node, var attempt) ->
                out.tag(56).text(id).text(node).number(attempt);
            case Command.GetWork(var id) -> out.tag(15).text(id);
            case Command.ListWork list when Rules.neededBy(list) == EntryKinds.FIRST -> page(list, out.tag(16));
            case Command.ListWork list -> page(list, out.tag(57).optional(list.type()));
            case Command.CountWork() -> out.tag(17);
            case Command.DeleteWork(var id) -> out.tag(18).text(id);
            case Command.AssignJob(var id, var node, var details) ->
                out.tag(20).text(id).text(node).bytes(details);
            case Command.StartJob(var id, var node) -> out.tag(21).text(id).optional(node);
            case Command.EndJob(var id, var node, var success, var outcome) ->
                out.tag(22).text(id).optional(node).tag(success ? 1 : 0).bytes(outcome);
            case Command.ListJobs(var node, var after, var limit) ->
                out.tag(23).optional(node).optional(after).number(limit);
            case Command.DeleteJob(var id) -> out.tag(24).text(id);
            case Command.AcquireLock(var name, var owner, var holder, var ttl)
            when holder.isEmpty() -> out.tag(30).text(name).text(owner).number(ttl);
            case Command.AcquireLock(var name, var owner, var holder, var ttl) ->
                out.tag(58).text(name).text(owner).text(holder.get()).number(ttl);
            case Command.RenewLock(var name, var owner, var token) ->
                out.tag(31).text(name).text(owner).number(token);
            case Command.ReleaseLock(var name, var owner, var token) ->
                out.tag(32).text(name).text(owner).number(token);
            case Command.GetLock(var name) -> out.tag(33).text(name);
            case Command.Tick() -> out.tag(40);
            case Command.LimitState(var bytes) -> out.tag(60).number(bytes);
            case Command.NodesDown(var nodes) -> out.tag(41).texts(nodes);
            case Command.Restore piece -> piece(out.tag(42), piece);
            case Command.RestoreLarge piece -> piece(out.tag(43), piece);
            case Command.RestoreAny piece -> piece(out.tag(59), piece);
            case Command.InterruptWork(var id, var node, var attempt, var progress) ->
                out.tag(62)
                        .text(id)
                        .text(node)
                        .number(attempt)
                        .many(progress.stream().toList(), Encoder::bytes);
            case Command.RetryWork(var id) -> out.tag(63).text(id);
            case Command.CordonNode(var node, var owner, var reason, var ttl, var ifIdle) ->
                out.tag(64)
                        .text(node)
                        .text(owner)
                        .optional(reason)
                        .optional(ttl)
                        .tag(ifIdle ? 1 : 0);
            case Command.UncordonNode(var node, var owner) ->
                out.tag(65).text(node).optional(owner);
            case Command.GetNode(var node) -> out.tag(66).text(node);
            case Command.ListNodes() -> out.tag(67);
            case Command.LimitType(var type, var limit) ->
                out.tag(68).text(type).optional(limit);
            case Command.PauseType(var type, var paused) ->
                out.tag(69).text(type).tag(paused ? 1 : 0);
            case Command.CountTypes(var types) -> out.tag(70).texts(types);
            case Command.NodesGone(var nodes, var left, var restarting) ->
                out.tag(71).texts(nodes).texts(left).texts(restarting);
            case Command.AdoptCordons() -> out.tag(72);
            case Command.WatchKeys(var prefix, var exact, var after, var limit) ->
                out.tag(79)
                        .text(prefix)
                        .tag(exact ? 1 : 0)
                        .many(after.stream().toList(), (to, cursor) -> cursor.write(to))
                        .number(limit);
            case Command.RestoreVersion3 piece -> piece(out.tag(73), piece);
            case Command.RestoreVersioned piece -> QueueCommandCodec.write(out, piece);
            case Command.QueueChange change -> QueueCommandCodec.write(out, change);
            case Command.QueueQuery query -> QueueCommandCodec.write(out, query);
            default -> throw new IllegalArgumentException("No released format has " + command.getClass());
        }
    }

    /** @param kind of the entry that it stands in */
    public static Command read(Decoder in, int kind) throws IOException {
        int tag = in.tag();
        if ((tag >= FIRST_OF_CORDONS && kind < EntryKinds.CORDONS)
                || (tag >= QueueCommandCodec.FIRST && kind < EntryKinds.SWEEPS)) {
            // Older voters do not know the tag, and all voters must give the same answer.
            throw Decoder.malformed("command " + tag);
        }
        return tag >= QueueCommandCodec.FIRST ? QueueCommandCodec.read(tag, in) : command(tag, in);
    }

    private static Command command(int tag, Decoder in) throws IOException {
        return switch (tag) {
            case 1 -> new Command.PutKey(in.text(), in.bytes(), in.optionalNumber());
            case 2 -> new Command.DeleteKey(in.text(), OptionalLong.empty());
            case 3 -> new Command.GetKey(in.text());
            case 4 -> new Command.ListKeys(in.text(), in.optionalText(), in.number(MAX_PAGE));
            case 5 -> new Command.DeleteKey(in.text(), OptionalLong.of(in.number()));
            case 10 -> new Command.AddWork(in.many(each -> newWork(each, EntryKinds.FIRST)));
            case 11 -> new Command.ClaimWork(in.text(), set(in), in.number(MAX_PAGE));
            case 12 -> new Command.StartWork(in.text(), in.text());
            case 13 -> new Command.CompleteWork(in.text(), in.text(), in.bytes());
            case 14 -> new Command.FailWork(in.text(), in.text(), in.bytes());
            case 15 -> new Command.GetWork(in.text());
            case 16 -> page(Optional.empty(), in);
            case 17 -> new Command.CountWork();
            case 18 -> new Command.DeleteWork(in.text());
            case 20 -> new Command.AssignJob(in.text(), in.text(), in.bytes());
            case 21 -> new Command.StartJob(in.text(), in.optionalText());
            case 22 -> new Command.EndJob(in.text(), in.optionalText(), in.flag(), in.bytes());
            case 23 -> new Command.ListJobs(in.optionalText(), in.optionalText(), in.number(MAX_PAGE));
            case 24 -> new Command.DeleteJob(in.text());
            case 30 -> new Command.AcquireLock(in.text(), in.text(), in.number());
            case 31 -> new Command.RenewLock(in.text(), in.text(), in.number());
            case 32 -> new Command.ReleaseLock(in.text(), in.text(), in.number());
            case 33 -> new Command.GetLock(in.text());
            case 40 -> new Command.Tick();
            case 41 -> new Command.NodesDown(set(in));
            case 42 -> new Command.Restore(in.number(), in.number(Integer.MAX_VALUE), in.flag(), in.bytes());
            case 43 -> new Command.RestoreLarge(in.number(), in.number(Integer.MAX_VALUE), in.flag(), in.bytes());
            case 50 -> new Command.AddWork(in.many(each -> newWork(each, EntryKinds.LEASES)));
            case 51 -> new Command.StartWork(in.text(), in.text(), number(in));
            case 52 -> new Command.CompleteWork(in.text(), in.text(), number(in), in.bytes());
            case 53 ->
                new Command.FailWork(in.text(), in.text(), attempt(in), in.bytes(), in.flag(), in.optionalNumber());
            case 54 -> new Command.HeartbeatWork(in.text(), in.text(), attempt(in), progress(in));
            case 55 -> new Command.CancelWork(in.text());
            case 56 -> new Command.ReturnWork(in.text(), in.text(), in.number(Integer.MAX_VALUE));
            case 57 -> page(in.optionalText(), in);
            case 58 -> new Command.AcquireLock(in.text(), in.text(), Optional.of(in.text()), in.number());
            case 59 -> new Command.RestoreAny(in.number(), in.number(Integer.MAX_VALUE), in.flag(), in.bytes());
            case 60 -> new Command.LimitState(in.number());
            case 61 -> new Command.AddWork(in.many(each -> newWork(each, EntryKinds.CORDONS)));
            case 62 -> new Command.InterruptWork(in.text(), in.text(), in.number(Integer.MAX_VALUE), progress(in));
            case 63 -> new Command.RetryWork(in.text());
            case 64 -> new Command.CordonNode(in.text(), in.text(), in.optionalText(), in.optionalNumber(), in.flag());
            case 65 -> new Command.UncordonNode(in.text(), in.optionalText());
            case 66 -> new Command.GetNode(in.text());
            case 67 -> new Command.ListNodes();
            case 68 -> new Command.LimitType(in.text(), in.optionalNumber());
            case 69 -> new Command.PauseType(in.text(), in.flag());
            case 70 -> new Command.CountTypes(set(in));
            case 71 -> new Command.NodesGone(set(in), set(in), set(in));
            case 72 -> new Command.AdoptCordons();
            case 73 -> new Command.RestoreVersion3(in.number(), in.number(Integer.MAX_VALUE), in.flag(), in.bytes());
            case 79 ->
                new Command.WatchKeys(
                        in.text(), in.flag(), in.many(KeyCursor::read).stream().findFirst(), in.number(MAX_PAGE));
            default -> throw Decoder.malformed("command " + tag);
        };
    }

    static void piece(Encoder out, Command.RestorePiece piece) throws IOException {
        out.number(piece.id()).number(piece.piece()).flag(piece.last()).bytes(piece.content());
    }

    private static void write(Encoder out, NewWork work) throws IOException {
        out.optional(work.id()).text(work.type()).bytes(work.config());
        out.number(work.priority()).number(work.maxAttempts()).number(work.timeoutMillis());
    }

    static void write(Encoder out, NewWork work, Command.Terms terms) throws IOException {
        write(out, work);
        out.number(terms.heartbeatMillis())
                .number(terms.notBeforeMillis())
                .number(terms.retryMillis())
                .texts(terms.dependsOn());
    }

    private static void page(Command.ListWork list, Encoder out) throws IOException {
        out.tag(list.status().map(one -> one.ordinal() + 1).orElse(0))
                .optional(list.node())
                .optional(list.after())
                .number(list.limit());
    }

    private static Command page(Optional<String> type, Decoder in) throws IOException {
        return new Command.ListWork(status(in), in.optionalText(), type, in.optionalText(), in.number(MAX_PAGE));
    }

    private static Encoder attempt(Encoder out, OptionalInt attempt) throws IOException {
        return attempt.isPresent() ? out.tag(1).number(attempt.getAsInt()) : out.tag(0);
    }

    private static OptionalInt attempt(Decoder in) throws IOException {
        return in.flag() ? number(in) : OptionalInt.empty();
    }

    private static OptionalInt number(Decoder in) throws IOException {
        return OptionalInt.of(in.number(Integer.MAX_VALUE));
    }

    static Optional<byte[]> progress(Decoder in) throws IOException {
        return in.many(Decoder::bytes).stream().findFirst();
    }

    /** @param kind of the command, which says how much of the terms follows */
    static NewWork newWork(Decoder in, int kind) throws IOException {
        return new NewWork(
                in.optionalText(),
                in.text(),
                in.bytes(),
                in.number(Integer.MAX_VALUE),
                in.number(Integer.MAX_VALUE),
                in.number(),
                kind == EntryKinds.FIRST
                        ? Command.Terms.NONE
                        : CommandTermsBuilder.builder(Command.Terms.NONE)
                                .heartbeatMillis(in.number())
                                .notBeforeMillis(in.number())
                                .retryMillis(in.number())
                                .dependsOn(in.texts())
                                .keepsInputs(kind >= EntryKinds.CORDONS && in.flag())
                                .holdMillis(kind >= EntryKinds.SWEEPS ? in.number() : 0)
                                .submitter(kind >= EntryKinds.SWEEPS ? in.text() : "")
                                .build());
    }

    static Optional<WorkItem.Status> status(Decoder in) throws IOException {
        int number = in.tag();
        WorkItem.Status[] all = WorkItem.Status.values();
        if (number > all.length) {
            throw Decoder.malformed("status " + number);
        }
        return number == 0 ? Optional.empty() : Optional.of(all[number - 1]);
    }

    /** Sorted: what is done in its order is the same on every node. */
    static Set<String> set(Decoder in) throws IOException {
        return new TreeSet<>(in.texts());
    }

    /**
     * The form that idempotency keys are compared by, without what later kinds guard besides; empty where there is no such command.
     *
     * @param command of a later kind
     */
    public static Optional<Command> older(Command command) {
        return switch (command) {
            case Command.StartWork(var id, var node, var attempt) -> Optional.of(new Command.StartWork(id, node));
            case Command.CompleteWork(var id, var node, var attempt, var result) ->
                Optional.of(new Command.CompleteWork(id, node, result));
            case Command.FailWork(var id, var node, var attempt, var error, var retry, var pause)
            when retry && pause.isEmpty() -> Optional.of(new Command.FailWork(id, node, error));
            case Command.AddWork(var items)
            when Rules.neededBy(command) == EntryKinds.CORDONS ->
                Optional.of(new Command.AddWork(
                        items.stream().map(CommandCodec::withoutInputs).toList()));
            default -> Optional.empty();
        };
    }

    private static NewWork withoutInputs(NewWork work) {
        Command.Terms terms =
                CommandTermsBuilder.builder(work.terms()).keepsInputs(false).build();
        return new NewWork(
                work.id(),
                work.type(),
                work.config(),
                work.priority(),
                work.maxAttempts(),
                work.timeoutMillis(),
                terms);
    }
}
