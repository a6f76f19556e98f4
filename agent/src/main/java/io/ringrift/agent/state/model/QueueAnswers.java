package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.Answer.QueueAnswer;
import io.ringrift.agent.state.timeline.EndCursor;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The answers to {@link QueueCommands}, and their encoding. Enums are stored by ordinal: add constants at the end. */
public final class QueueAnswers {
    private QueueAnswers() {}

    /** What a submission did with an id. */
    public enum Disposition {
        CREATED,
        EXISTS,
        /** It exists with another type or config. */
        DIFFERS,
        FORGOTTEN
    }

    public record Receipt(String id, WorkItem.Status status, Disposition disposition) {}

    public record Submitted(List<Receipt> receipts) implements QueueAnswer {}

    /** @param ids the first of the {@code count} items that an eviction changed */
    public record Evicted(List<String> ids, long count) implements QueueAnswer {}

    public record Rejection(String id, Answer.Code code, String message) {}

    /**
     * The result of a bulk action.
     *
     * @param refused the first of the {@code refusedCount} items that could not be changed
     * @param next where the next request continues; empty if all items were examined
     */
    public record Changed(long changed, List<Rejection> refused, long refusedCount, Optional<String> next)
            implements QueueAnswer {}

    /** @param next where the next page starts; empty on the last one */
    public record Found(List<WorkItem> items, Optional<String> next) implements QueueAnswer {}

    /**
     * A page of the feed of ended items.
     *
     * @param missed whether matching items may have gone before the reader saw them
     */
    public record Ended(List<WorkItem> items, EndCursor cursor, boolean more, boolean missed) implements QueueAnswer {
        /** Whether a long poll continues. */
        public boolean isEmpty() {
            return items.isEmpty() && !more && !missed;
        }
    }

    /** Why a claimable item is not claimed. */
    public enum Obstacle {
        UNCOLLECTED,
        /** Jobs that have timed out and are still stopping fill the type's limit. */
        STOPPING,
        RESTING
    }

    public record Explanation(String id, Obstacle obstacle) {}

    public record Explained(List<Explanation> items) implements QueueAnswer {}

    /** @param heardMillis empty if this leader has not heard of it, as after a restart */
    public record OutsideWorker(NodeWork node, OptionalLong heardMillis) {}

    public record Outside(List<OutsideWorker> workers) implements QueueAnswer {}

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
        return out.many(items, (to, item) -> item.write(to, Formats.SWEEPS));
    }

    private static List<WorkItem> readItems(Decoder in) throws IOException {
        return in.many(each -> WorkItem.read(each, Formats.SWEEPS));
    }
}
