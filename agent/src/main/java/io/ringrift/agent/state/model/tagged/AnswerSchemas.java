package io.ringrift.agent.state.model.tagged;

import static io.ringrift.agent.state.codec.FieldTypes.FLAG;
import static io.ringrift.agent.state.codec.FieldTypes.NUMBER;
import static io.ringrift.agent.state.codec.FieldTypes.TEXT;
import static io.ringrift.agent.state.codec.FieldTypes.constant;
import static io.ringrift.agent.state.codec.FieldTypes.list;
import static io.ringrift.agent.state.codec.FieldTypes.optional;
import static io.ringrift.agent.state.codec.Schema.field;
import static io.ringrift.agent.state.model.EntryKinds.TAGGED;

import io.ringrift.agent.state.codec.FieldType;
import io.ringrift.agent.state.codec.OneOf;
import io.ringrift.agent.state.codec.OneOf.Choice;
import io.ringrift.agent.state.codec.Schema;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.SweepCommands.Progress;
import io.ringrift.agent.state.model.WorkItem;
import java.util.List;

/** The answers that have tagged fields: those with work items, and those about sweeps. */
public final class AnswerSchemas {
    private static final FieldType<List<WorkItem>> ITEMS = list(RowSchemas.ITEM);

    private static final Schema<Answer.Added> ADDED =
            Schema.of(Answer.Added.class, field(1, ITEMS, Answer.Added::items));

    private static final Schema<Answer.Claimed> CLAIMED = Schema.of(
            Answer.Claimed.class,
            field(1, ITEMS, Answer.Claimed::items),
            field(2, FLAG, Answer.Claimed::checksSubmissions).since(EntryKinds.SAFE_RESULTS));

    private static final Schema<Answer.Work> WORK =
            Schema.of(Answer.Work.class, field(1, RowSchemas.ITEM, Answer.Work::item));

    private static final Schema<Answer.WorkPage> WORK_PAGE = Schema.of(
            Answer.WorkPage.class, field(1, ITEMS, Answer.WorkPage::items), field(2, FLAG, Answer.WorkPage::more));

    private static final Schema<Answer.Retried> RETRIED = Schema.of(
            Answer.Retried.class,
            field(1, RowSchemas.ITEM, Answer.Retried::item),
            field(2, list(TEXT), Answer.Retried::ids),
            field(3, NUMBER, Answer.Retried::count));

    private static final Schema<QueueAnswers.Found> FOUND = Schema.of(
            QueueAnswers.Found.class,
            field(1, ITEMS, QueueAnswers.Found::items),
            field(2, optional(TEXT), QueueAnswers.Found::next));

    private static final Schema<QueueAnswers.Ended> ENDED = Schema.of(
            QueueAnswers.Ended.class,
            field(1, ITEMS, QueueAnswers.Ended::items),
            field(2, CommandSchemas.CURSOR, QueueAnswers.Ended::cursor),
            field(3, FLAG, QueueAnswers.Ended::more),
            field(4, FLAG, QueueAnswers.Ended::missed));

    private static final Schema<Progress> PROGRESS = Schema.of(
            Progress.class,
            field(1, RowSchemas.SWEEP, Progress::sweep),
            field(2, list(NUMBER), Progress::byStatus),
            field(3, NUMBER, Progress::held),
            field(4, NUMBER, Progress::bytes),
            field(5, NUMBER, Progress::pinnedBytes),
            field(6, FLAG, Progress::reading),
            field(7, FLAG, Progress::behind));

    private static final Schema<Receipt> RECEIPT = Schema.of(
            Receipt.class,
            field(1, TEXT, Receipt::id),
            field(2, constant(WorkItem.Status.values()), Receipt::status),
            field(3, constant(QueueAnswers.Disposition.values()), Receipt::disposition));

    private static final Schema<SweepCommands.Submitted> SWEEP_SUBMITTED = Schema.of(
            SweepCommands.Submitted.class,
            field(1, PROGRESS, SweepCommands.Submitted::progress),
            field(2, list(RECEIPT), SweepCommands.Submitted::receipts));

    private static final Schema<SweepCommands.Found> SWEEPS_FOUND = Schema.of(
            SweepCommands.Found.class,
            field(1, list(PROGRESS), SweepCommands.Found::sweeps),
            field(2, NUMBER, SweepCommands.Found::more));

    private static final Schema<RoomCommands.WaitingType> WAITING_TYPE = Schema.of(
            RoomCommands.WaitingType.class,
            field(1, TEXT, RoomCommands.WaitingType::type),
            field(2, NUMBER, RoomCommands.WaitingType::items));

    private static final Schema<Answer.Waiting> WAITING =
            Schema.of(Answer.Waiting.class, field(1, list(WAITING_TYPE), Answer.Waiting::types));

    public static final OneOf<Answer> ALL = new OneOf<>(List.<Choice<? extends Answer>>of(
            new Choice<>(1, 0, ADDED),
            new Choice<>(2, 0, CLAIMED),
            new Choice<>(3, 0, WORK),
            new Choice<>(4, 0, WORK_PAGE),
            new Choice<>(5, 0, RETRIED),
            new Choice<>(6, 0, FOUND),
            new Choice<>(7, 0, ENDED),
            new Choice<>(8, TAGGED, PROGRESS),
            new Choice<>(9, TAGGED, SWEEP_SUBMITTED),
            new Choice<>(10, TAGGED, SWEEPS_FOUND),
            new Choice<>(11, EntryKinds.ARCHIVE, WAITING)));

    private AnswerSchemas() {}
}
