package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.Code;
import io.ringrift.agent.state.model.Answer.JobState;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.KeyCursor;
import io.ringrift.agent.state.model.NodeWork;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Answers as results of commands, and as they are remembered for retries. */
public final class AnswerCodec {
    /** Stands for a remembered answer that the voters cannot read after a downgrade. */
    public static final Answer DROPPED =
            Answer.Refusal.of(Code.FORGOTTEN, "The request was applied, and its answer was dropped in a downgrade.");

    /** From here on, answers hold what came with leases. */
    private static final int LEASES = 14;

    /** From here on, answers hold what came with cordons. */
    private static final int CORDONS = 28;

    /** Added to the tag of an answer whose items have a timeline. */
    private static final int SWEEPS = 42;

    private static final int FIRST_OF_SWEEPS = 4 + SWEEPS;

    private static final List<Code> CODES = List.of(Code.values());

    private AnswerCodec() {}

    public static byte[] encode(Answer answer) {
        return Encoder.bytes(out -> write(out, answer));
    }

    private static void write(Encoder out, Answer answer) throws IOException {
        switch (answer) {
            case Answer.Value(var value) -> RowCodecs.KEY.write(out.tag(1), value);
            case Answer.Version(var key, var version) -> out.tag(2).text(key).number(version);
            case Answer.Values(var values, var more) ->
                out.tag(3).many(values, RowCodecs.KEY::write).tag(more ? 1 : 0);
            case Answer.Added(var items) -> items(out, 4, items);
            case Answer.Claimed claimed -> items(out, 5, claimed.items());
            case Answer.Work(var item) ->
                ItemCodec.write(out.tag(tag(6, ItemCodec.version(item))), item, ItemCodec.version(item));
            case Answer.WorkPage(var items, var more) -> items(out, 7, items).tag(more ? 1 : 0);
            case Answer.WorkCounts(var counts) -> out.tag(8).many(counts, Encoder::number);
            case JobState state -> write(out.tag(9), state);
            case Answer.Jobs(var jobs, var more) ->
                out.tag(10).many(jobs, AnswerCodec::write).tag(more ? 1 : 0);
            case Answer.Held(var lock, var expires) -> {
                if (lock.isPlain()) {
                    RowCodecs.PLAIN_LOCK.write(out.tag(11), lock);
                } else {
                    RowCodecs.LOCK.write(out.tag(11 + LEASES), lock);
                }
                out.number(expires);
            }
            case Answer.Beat(var id, var attempt, var cancelled, var expires) ->
                out.tag(LEASES).text(id).number(attempt).tag(cancelled ? 1 : 0).number(expires);
            case Answer.Retried(var item, var ids, var count) -> {
                int version = Math.max(ItemCodec.version(item), Formats.CORDONS);
                ItemCodec.write(out.tag(version == Formats.CORDONS ? 40 : 50), item, version);
                out.texts(ids).number(count);
            }
            case Answer.Node(var node) -> node.write(out.tag(41));
            case Answer.Nodes(var nodes, var unfinished) ->
                out.tag(42).many(nodes, (to, node) -> node.write(to)).number(unfinished);
            case Answer.Type(var type) -> type.write(out.tag(43));
            case Answer.Types(var types, var more, var totals) ->
                out.tag(44)
                        .many(types, (to, type) -> type.write(to))
                        .number(more)
                        .many(totals, Encoder::number);
            case Answer.Changes(var changes, var cursor, var more) -> {
                cursor.write(out.tag(45).many(changes, AnswerCodec::writeChange));
                out.tag(more ? 1 : 0);
            }
            case Answer.QueueAnswer ofQueue -> QueueAnswerCodec.write(out, ofQueue);
            case Answer.Done() -> out.tag(12);
            case Answer.Refusal(var code, var message, var details) ->
                out.tag(13)
                        .tag(code.ordinal())
                        .text(message)
                        .many(
                                new TreeMap<>(details).entrySet(),
                                (to, entry) -> to.text(entry.getKey()).text(entry.getValue()));
            default -> throw new IllegalArgumentException("No released format has " + answer.getClass());
        }
    }

    private static Encoder items(Encoder out, int tag, List<WorkItem> items) throws IOException {
        int version = Formats.of(items, ItemCodec::version);
        return out.tag(tag(tag, version)).many(items, (to, item) -> ItemCodec.write(to, item, version));
    }

    /** The tag of an answer whose work items are in this version. */
    private static int tag(int plain, int version) {
        return switch (version) {
            case Formats.PLAIN -> plain;
            case Formats.LEASES -> plain + LEASES;
            case Formats.CORDONS -> plain + CORDONS;
            case Formats.SWEEPS -> plain + SWEEPS;
            default -> throw new IllegalArgumentException("no tags for version " + version);
        };
    }

    public static int version(byte[] encoded) {
        return version(encoded.length == 0 ? 0 : encoded[0]);
    }

    private static int version(int tag) {
        if (tag >= FIRST_OF_SWEEPS) {
            return Formats.SWEEPS;
        }
        if (tag >= CORDONS) {
            return Formats.CORDONS;
        }
        return tag >= LEASES ? Formats.LEASES : Formats.PLAIN;
    }

    public static Answer reduced(Answer answer, int version) {
        return switch (answer) {
            case Answer.Added(var items) -> new Answer.Added(reduced(items, version));
            case Answer.Claimed claimed -> new Answer.Claimed(reduced(claimed.items(), version));
            case Answer.Work(var item) -> new Answer.Work(ItemCodec.reducedTo(version, item));
            case Answer.WorkPage(var items, var more) -> new Answer.WorkPage(reduced(items, version), more);
            case Answer.Held(var lock, var expires)
            when version == Formats.PLAIN -> new Answer.Held(lock.plain(), expires);
            case Answer.Retried(var item, var ids, var count) ->
                new Answer.Retried(ItemCodec.reducedTo(version, item), ids, count);
            // Older agents never ask for this. It is reduced only if it was remembered before a downgrade.
            case Answer.QueueAnswer _ -> DROPPED;
            default -> answer;
        };
    }

    private static List<WorkItem> reduced(List<WorkItem> items, int version) {
        return items.stream().map(item -> ItemCodec.reducedTo(version, item)).toList();
    }

    public static Answer decode(byte[] bytes) throws IOException {
        Decoder in = new Decoder(bytes);
        Answer answer = read(in);
        in.end();
        return answer;
    }

    private static Answer read(Decoder in) throws IOException {
        int tag = in.tag();
        Decoder.Each<WorkItem> item = each -> ItemCodec.read(each, version(tag));
        return switch (tag) {
            case 1 -> new Answer.Value(RowCodecs.KEY.read(in));
            case 2 -> new Answer.Version(in.text(), in.number());
            case 3 -> new Answer.Values(in.many(RowCodecs.KEY::read), in.flag());
            case 4, 4 + LEASES, 4 + CORDONS, 4 + SWEEPS -> new Answer.Added(in.many(item));
            case 5, 5 + LEASES, 5 + CORDONS, 5 + SWEEPS -> new Answer.Claimed(in.many(item));
            case 6, 6 + LEASES, 6 + CORDONS, 6 + SWEEPS -> new Answer.Work(item.read(in));
            case 7, 7 + LEASES, 7 + CORDONS, 7 + SWEEPS -> new Answer.WorkPage(in.many(item), in.flag());
            case 8 -> new Answer.WorkCounts(in.many(Decoder::number));
            case 9 -> state(in);
            case 10 -> new Answer.Jobs(in.many(AnswerCodec::state), in.flag());
            case 11 -> new Answer.Held(RowCodecs.PLAIN_LOCK.read(in), in.number());
            case 12 -> new Answer.Done();
            case 13 -> new Answer.Refusal(code(in), in.text(), details(in));
            case LEASES -> new Answer.Beat(in.text(), in.number(Integer.MAX_VALUE), in.flag(), in.number());
            case 11 + LEASES -> new Answer.Held(RowCodecs.LOCK.read(in), in.number());
            case 40, 50 -> new Answer.Retried(item.read(in), in.texts(), in.number());
            case 41 -> new Answer.Node(NodeWork.read(in));
            case 42 -> new Answer.Nodes(in.many(NodeWork::read), in.number());
            case 43 -> new Answer.Type(TypeCounts.read(in));
            case 44 -> new Answer.Types(in.many(TypeCounts::read), in.number(), in.many(Decoder::number));
            case 45 -> new Answer.Changes(in.many(AnswerCodec::change), KeyCursor.read(in), in.flag());
            default -> QueueAnswerCodec.read(tag, in);
        };
    }

    private static void write(Encoder out, JobState state) throws IOException {
        RowCodecs.JOB.write(out, state.job());
        out.tag(state.orphaned() ? 1 : 0);
    }

    private static JobState state(Decoder in) throws IOException {
        return new JobState(RowCodecs.JOB.read(in), in.flag());
    }

    private static void writeChange(Encoder out, Answer.Change change) throws IOException {
        out.text(change.key()).many(change.value().stream().toList(), RowCodecs.KEY::write);
    }

    private static Answer.Change change(Decoder in) throws IOException {
        return new Answer.Change(
                in.text(), in.many(RowCodecs.KEY::read).stream().findFirst());
    }

    private static Code code(Decoder in) throws IOException {
        int number = in.tag();
        if (number >= CODES.size()) {
            throw Decoder.malformed("code " + number);
        }
        return CODES.get(number);
    }

    private static Map<String, String> details(Decoder in) throws IOException {
        Map<String, String> details = new TreeMap<>();
        in.many(each -> details.put(each.text(), each.text()));
        return details;
    }
}
