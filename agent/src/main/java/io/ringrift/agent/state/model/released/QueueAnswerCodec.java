package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.QueueAnswer;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.NodeWork;
import io.ringrift.agent.state.model.QueueAnswers.Changed;
import io.ringrift.agent.state.model.QueueAnswers.Disposition;
import io.ringrift.agent.state.model.QueueAnswers.Ended;
import io.ringrift.agent.state.model.QueueAnswers.Evicted;
import io.ringrift.agent.state.model.QueueAnswers.Explained;
import io.ringrift.agent.state.model.QueueAnswers.Explanation;
import io.ringrift.agent.state.model.QueueAnswers.Found;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueAnswers.Outside;
import io.ringrift.agent.state.model.QueueAnswers.OutsideWorker;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueAnswers.Rejection;
import io.ringrift.agent.state.model.QueueAnswers.Submitted;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.EndCursor;
import java.io.IOException;
import java.util.List;

/** Encodes the answers of {@link EntryKinds#SWEEPS}. */
final class QueueAnswerCodec {
    private QueueAnswerCodec() {}

    static void write(Encoder out, QueueAnswer answer) throws IOException {
        switch (answer) {
            case Submitted(var receipts) ->
                out.tag(51)
                        .many(
                                receipts,
                                (to, one) ->
                                        to.text(one.id()).constant(one.status()).constant(one.disposition()));
            case Evicted(var ids, var count) -> out.tag(52).texts(ids).number(count);
            case Changed(var changed, var refused, var refusedCount, var next) -> {
                out.tag(53).number(changed);
                out.many(
                        refused,
                        (to, one) -> to.text(one.id()).constant(one.code()).text(one.message()));
                out.number(refusedCount).optional(next);
            }
            case Found(var items, var next) -> writeItems(out.tag(54), items).optional(next);
            case Ended(var items, var cursor, var more, var missed) -> {
                cursor.write(writeItems(out.tag(55), items));
                out.flag(more).flag(missed);
            }
            case Outside(var workers) ->
                out.tag(57).many(workers, (to, one) -> {
                    one.node().write(to);
                    to.optional(one.heardMillis());
                });
            case Explained(var items) ->
                out.tag(56).many(items, (to, one) -> to.text(one.id()).constant(one.obstacle()));
        }
    }

    static QueueAnswer read(int tag, Decoder in) throws IOException {
        return switch (tag) {
            case 51 ->
                new Submitted(in.many(each -> new Receipt(
                        each.text(), each.constant(WorkItem.Status.values()), each.constant(Disposition.values()))));
            case 52 -> new Evicted(in.texts(), in.number());
            case 53 ->
                new Changed(
                        in.number(),
                        in.many(each -> new Rejection(each.text(), each.constant(Answer.Code.values()), each.text())),
                        in.number(),
                        in.optionalText());
            case 54 -> new Found(readItems(in), in.optionalText());
            case 55 -> new Ended(readItems(in), EndCursor.read(in), in.flag(), in.flag());
            case 56 -> new Explained(in.many(each -> new Explanation(each.text(), each.constant(Obstacle.values()))));
            case 57 -> new Outside(in.many(each -> new OutsideWorker(NodeWork.read(each), each.optionalNumber())));
            default -> throw Decoder.malformed("answer " + tag);
        };
    }

    private static Encoder writeItems(Encoder out, List<WorkItem> items) throws IOException {
        return out.many(items, (to, item) -> ItemCodec.write(to, item, Formats.SWEEPS));
    }

    private static List<WorkItem> readItems(Decoder in) throws IOException {
        return in.many(each -> ItemCodec.read(each, Formats.SWEEPS));
    }
}
