package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;

/** Encodes the commands of {@link EntryKinds#SWEEPS}. The rules of {@link CommandCodec} apply to their tags. */
final class QueueCommandCodec {
    /** The lowest of their tags. */
    static final int FIRST = 80;

    private static final int MAX_PAGE = 1_000;

    private QueueCommandCodec() {}

    static void write(Encoder out, Command.AddWork add) throws IOException {
        out.tag(80).many(add.items(), QueueCommandCodec::writeWork);
    }

    static void write(Encoder out, Command.ClaimWork claim) throws IOException {
        out.tag(81)
                .text(claim.node())
                .texts(claim.types())
                .number(claim.max())
                .texts(claim.spared())
                .number(claim.leaseMillis());
    }

    static void write(Encoder out, Command.RestoreVersioned piece) throws IOException {
        CommandCodec.piece(out.tag(82).number(piece.version()), piece);
    }

    static void write(Encoder out, Command.QueueChange change) throws IOException {
        switch (change) {
            case QueueCommands.Submit(var items, var skipsForgotten) ->
                out.tag(83).many(items, QueueCommandCodec::writeWork).flag(skipsForgotten);
            case QueueCommands.Postpone(var id, var node, var attempt, var delay, var reason, var progress) -> {
                out.tag(84).text(id).text(node).number(attempt).number(delay).text(reason);
                out.many(progress.stream().toList(), Encoder::bytes);
            }
            case QueueCommands.Evict(var node, var reason, var since, var until) ->
                out.tag(85).text(node).text(reason).number(since).number(until);
            case QueueCommands.Bulk(var action, var ids, var filter, var after) ->
                writeFilter(out.tag(86).constant(action).texts(ids), filter).optional(after);
            case QueueCommands.Rest(var node, var resting, var spared) ->
                out.tag(87).text(node).texts(resting).texts(spared);
            case QueueCommands.Keep(var retention) -> retention.write(out.tag(88));
            case QueueCommands.Upgrade() -> out.tag(89);
            case QueueCommands.Downgrade() -> out.tag(90);
            case QueueCommands.Heard(var node) -> out.tag(96).text(node);
        }
    }

    static void write(Encoder out, Command.QueueQuery query) throws IOException {
        switch (query) {
            case QueueCommands.Search(var filter, var newestFirst, var brief, var after, var limit) -> {
                writeFilter(out.tag(91), filter).flag(newestFirst).flag(brief);
                out.optional(after).number(limit);
            }
            case QueueCommands.Count(var filter) -> writeFilter(out.tag(92), filter);
            case QueueCommands.ReadEnded(var filter, var brief, var after, var limit) -> {
                after.write(writeFilter(out.tag(93), filter).flag(brief));
                out.number(limit);
            }
            case QueueCommands.Explain(var ids) -> out.tag(94).texts(ids);
            case QueueCommands.ReadAsWorker(var id, var nodePrefix) ->
                out.tag(95).text(id).text(nodePrefix);
            case QueueCommands.ListOutside() -> out.tag(97);
        }
    }

    static Command read(int tag, Decoder in) throws IOException {
        return switch (tag) {
            case 80 -> new Command.AddWork(in.many(QueueCommandCodec::readWork));
            case 81 ->
                new Command.ClaimWork(
                        in.text(), CommandCodec.set(in), in.number(MAX_PAGE), CommandCodec.set(in), in.number());
            case 82 ->
                new Command.RestoreVersioned(
                        in.number(Formats.SWEEPS), in.number(), in.number(Integer.MAX_VALUE), in.flag(), in.bytes());
            case 83 -> new QueueCommands.Submit(in.many(QueueCommandCodec::readWork), in.flag());
            case 84 ->
                new QueueCommands.Postpone(
                        in.text(),
                        in.text(),
                        in.number(Integer.MAX_VALUE),
                        in.number(),
                        in.text(),
                        CommandCodec.progress(in));
            case 85 -> new QueueCommands.Evict(in.text(), in.text(), in.number(), in.number());
            case 86 ->
                new QueueCommands.Bulk(in.constant(Action.values()), in.texts(), readFilter(in), in.optionalText());
            case 87 -> new QueueCommands.Rest(in.text(), CommandCodec.set(in), CommandCodec.set(in));
            case 88 -> new QueueCommands.Keep(Retention.read(in));
            case 89 -> new QueueCommands.Upgrade();
            case 90 -> new QueueCommands.Downgrade();
            case 91 ->
                new QueueCommands.Search(readFilter(in), in.flag(), in.flag(), in.optionalText(), in.number(MAX_PAGE));
            case 92 -> new QueueCommands.Count(readFilter(in));
            case 93 -> new QueueCommands.ReadEnded(readFilter(in), in.flag(), EndCursor.read(in), in.number(MAX_PAGE));
            case 94 -> new QueueCommands.Explain(in.texts());
            case 95 -> new QueueCommands.ReadAsWorker(in.text(), in.text());
            case 96 -> new QueueCommands.Heard(in.text());
            case 97 -> new QueueCommands.ListOutside();
            default -> throw Decoder.malformed("command " + tag);
        };
    }

    private static void writeWork(Encoder out, Command.NewWork work) throws IOException {
        CommandCodec.write(out, work, work.terms());
        out.flag(work.terms().keepsInputs())
                .number(work.terms().holdMillis())
                .text(work.terms().submitter());
    }

    private static Command.NewWork readWork(Decoder in) throws IOException {
        return CommandCodec.newWork(in, EntryKinds.SWEEPS);
    }

    private static Encoder writeFilter(Encoder out, Filter filter) throws IOException {
        return out.text(filter.prefix())
                .optional(filter.type())
                .tag(filter.status()
                        .map(status -> ItemCodec.STATUSES.indexOf(status) + 1)
                        .orElse(0))
                .optional(filter.node())
                .texts(filter.scope().types())
                .optional(filter.scope().submitter());
    }

    private static Filter readFilter(Decoder in) throws IOException {
        return new Filter(
                in.text(),
                in.optionalText(),
                CommandCodec.status(in),
                in.optionalText(),
                new QueueCommands.Scope(CommandCodec.set(in), in.optionalText()));
    }
}
