package io.ringrift.agent.state.model.tagged;

import static io.ringrift.agent.state.codec.FieldTypes.BYTES;
import static io.ringrift.agent.state.codec.FieldTypes.FLAG;
import static io.ringrift.agent.state.codec.FieldTypes.INTEGER;
import static io.ringrift.agent.state.codec.FieldTypes.NUMBER;
import static io.ringrift.agent.state.codec.FieldTypes.OPTIONAL_NUMBER;
import static io.ringrift.agent.state.codec.FieldTypes.TEXT;
import static io.ringrift.agent.state.codec.FieldTypes.constant;
import static io.ringrift.agent.state.codec.FieldTypes.list;
import static io.ringrift.agent.state.codec.FieldTypes.optional;
import static io.ringrift.agent.state.codec.FieldTypes.texts;
import static io.ringrift.agent.state.codec.FieldTypes.upTo;
import static io.ringrift.agent.state.codec.Schema.field;
import static io.ringrift.agent.state.model.EntryKinds.ARCHIVE;
import static io.ringrift.agent.state.model.EntryKinds.SAFE_RESULTS;
import static io.ringrift.agent.state.model.EntryKinds.TAGGED;

import io.ringrift.agent.state.codec.FieldType;
import io.ringrift.agent.state.codec.OneOf;
import io.ringrift.agent.state.codec.OneOf.Choice;
import io.ringrift.agent.state.codec.Schema;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.Command.RestoreVersioned;
import io.ringrift.agent.state.model.Command.Terms;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Bulk;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.QueueCommands.ReadEnded;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.QueueCommands.Search;
import io.ringrift.agent.state.model.ResultGroup;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.EndCursor;
import java.util.List;

/** The commands that have tagged fields. Any other command gets its schema when it gains a field. */
public final class CommandSchemas {
    private static final FieldType<Integer> PAGE = upTo(1_000);

    static final Schema<EndCursor> CURSOR =
            Schema.of(EndCursor.class, field(1, NUMBER, EndCursor::position), field(2, NUMBER, EndCursor::issued));

    private static final Schema<Terms> TERMS = Schema.of(
            Terms.class,
            field(1, NUMBER, Terms::heartbeatMillis),
            field(2, NUMBER, Terms::notBeforeMillis),
            field(3, NUMBER, Terms::retryMillis),
            field(4, list(TEXT), Terms::dependsOn),
            field(5, FLAG, Terms::keepsInputs),
            field(6, NUMBER, Terms::holdMillis),
            field(7, TEXT, Terms::submitter),
            field(8, FLAG, Terms::untilRead).since(SAFE_RESULTS));

    private static final Schema<NewWork> NEW_WORK = Schema.of(
            NewWork.class,
            field(1, optional(TEXT), NewWork::id),
            field(2, TEXT, NewWork::type),
            field(3, BYTES, NewWork::config),
            field(4, INTEGER, NewWork::priority),
            field(5, INTEGER, NewWork::maxAttempts),
            field(6, NUMBER, NewWork::timeoutMillis),
            field(7, TERMS, NewWork::terms));

    private static final Schema<Scope> SCOPE =
            Schema.of(Scope.class, field(1, texts(), Scope::types), field(2, optional(TEXT), Scope::submitter));

    private static final Schema<Filter> FILTER = Schema.of(
            Filter.class,
            field(1, TEXT, Filter::prefix),
            field(2, optional(TEXT), Filter::type),
            field(3, optional(constant(WorkItem.Status.values())), Filter::status),
            field(4, optional(TEXT), Filter::node),
            field(5, SCOPE, Filter::scope),
            field(6, optional(TEXT), Filter::sweep).since(TAGGED));

    private static final Schema<Command.AddWork> ADD =
            Schema.of(Command.AddWork.class, field(1, list(NEW_WORK), Command.AddWork::items));

    private static final Schema<QueueCommands.Submit> SUBMIT = Schema.of(
            QueueCommands.Submit.class,
            field(1, list(NEW_WORK), QueueCommands.Submit::items),
            field(2, FLAG, QueueCommands.Submit::skipsForgotten));

    private static final Schema<Bulk> BULK = Schema.of(
            Bulk.class,
            field(1, constant(QueueCommands.Action.values()), Bulk::action),
            field(2, list(TEXT), Bulk::ids),
            field(3, FILTER, Bulk::filter),
            field(4, optional(TEXT), Bulk::after));

    private static final Schema<Search> SEARCH = Schema.of(
            Search.class,
            field(1, FILTER, Search::filter),
            field(2, FLAG, Search::newestFirst),
            field(3, FLAG, Search::brief),
            field(4, optional(TEXT), Search::after),
            field(5, PAGE, Search::limit));

    private static final Schema<QueueCommands.Count> COUNT =
            Schema.of(QueueCommands.Count.class, field(1, FILTER, QueueCommands.Count::filter));

    private static final Schema<ReadEnded> READ_ENDED = Schema.of(
            ReadEnded.class,
            field(1, FILTER, ReadEnded::filter),
            field(2, FLAG, ReadEnded::brief),
            field(3, CURSOR, ReadEnded::after),
            field(4, PAGE, ReadEnded::limit));

    private static final Schema<RestoreVersioned> RESTORE = Schema.of(
            RestoreVersioned.class,
            field(1, upTo(Formats.NEWEST_IN_HEAP), RestoreVersioned::version),
            field(2, NUMBER, RestoreVersioned::id),
            field(3, INTEGER, RestoreVersioned::piece),
            field(4, FLAG, RestoreVersioned::last),
            field(5, BYTES, RestoreVersioned::content));

    private static final Schema<Command.DowngradeTo> DOWNGRADE =
            Schema.of(Command.DowngradeTo.class, field(1, INTEGER, Command.DowngradeTo::kind));

    private static final Schema<SweepCommands.Item> SWEEP_ITEM = Schema.of(
            SweepCommands.Item.class,
            field(1, NUMBER, SweepCommands.Item::number),
            field(2, BYTES, SweepCommands.Item::config));

    private static final Schema<SweepCommands.Submit> SUBMIT_SWEEP = Schema.of(
            SweepCommands.Submit.class,
            field(1, TEXT, SweepCommands.Submit::name),
            field(2, NEW_WORK, SweepCommands.Submit::template),
            field(3, list(SWEEP_ITEM), SweepCommands.Submit::items),
            field(4, OPTIONAL_NUMBER, SweepCommands.Submit::size),
            field(5, TEXT, SweepCommands.Submit::digest),
            field(6, FLAG, SweepCommands.Submit::reading),
            field(7, FLAG, SweepCommands.Submit::skipsForgotten),
            field(8, FLAG, SweepCommands.Submit::dryRun),
            field(9, RowSchemas.SWEEP_LIMITS, SweepCommands.Submit::limits));

    private static final Schema<SweepCommands.Heartbeat> SWEEP_HEARTBEAT = Schema.of(
            SweepCommands.Heartbeat.class,
            field(1, TEXT, SweepCommands.Heartbeat::name),
            field(2, SCOPE, SweepCommands.Heartbeat::scope));

    private static final Schema<SweepCommands.Get> GET_SWEEP = Schema.of(
            SweepCommands.Get.class,
            field(1, TEXT, SweepCommands.Get::name),
            field(2, SCOPE, SweepCommands.Get::scope));

    private static final Schema<SweepCommands.Search> SEARCH_SWEEPS = Schema.of(
            SweepCommands.Search.class,
            field(1, TEXT, SweepCommands.Search::prefix),
            field(2, SCOPE, SweepCommands.Search::scope),
            field(3, PAGE, SweepCommands.Search::limit));

    public static final Schema<RoomCommands.Limit> LIMIT = Schema.of(
            RoomCommands.Limit.class,
            field(1, NUMBER, RoomCommands.Limit::bytes),
            field(2, NUMBER, RoomCommands.Limit::indexBytes),
            field(3, INTEGER, RoomCommands.Limit::records));

    private static final Schema<RoomCommands.Forget> FORGET =
            Schema.of(RoomCommands.Forget.class, field(1, list(NUMBER), RoomCommands.Forget::endNumbers));

    private static final Schema<ResultGroup> GROUP = Schema.of(
            ResultGroup.class,
            field(1, TEXT, ResultGroup::type),
            field(2, TEXT, ResultGroup::prefix),
            field(3, FLAG, ResultGroup::inputs));

    public static final Schema<RoomCommands.Withhold> WITHHOLD = Schema.of(
            RoomCommands.Withhold.class,
            field(1, list(GROUP), RoomCommands.Withhold::groups),
            field(2, FLAG, RoomCommands.Withhold::all),
            field(3, texts(), RoomCommands.Withhold::except));

    private static final Schema<RoomCommands.RestoreFinished> RESTORE_FINISHED = Schema.of(
            RoomCommands.RestoreFinished.class,
            field(1, NUMBER, RoomCommands.RestoreFinished::id),
            field(2, INTEGER, RoomCommands.RestoreFinished::piece),
            field(3, BYTES, RoomCommands.RestoreFinished::content));

    private static final Schema<RoomCommands.SupplyRow> SUPPLY_ROW = Schema.of(
            RoomCommands.SupplyRow.class,
            field(1, NUMBER, RoomCommands.SupplyRow::endNumber),
            field(2, INTEGER, RoomCommands.SupplyRow::piece),
            field(3, FLAG, RoomCommands.SupplyRow::last),
            field(4, BYTES, RoomCommands.SupplyRow::content));

    public static final OneOf<Command> ALL = new OneOf<>(List.<Choice<? extends Command>>of(
            new Choice<>(1, 0, ADD),
            new Choice<>(2, 0, SUBMIT),
            new Choice<>(3, 0, BULK),
            new Choice<>(4, 0, SEARCH),
            new Choice<>(5, 0, COUNT),
            new Choice<>(6, 0, READ_ENDED),
            new Choice<>(7, 0, RESTORE),
            new Choice<>(8, TAGGED, DOWNGRADE),
            new Choice<>(9, TAGGED, SUBMIT_SWEEP),
            new Choice<>(10, TAGGED, SWEEP_HEARTBEAT),
            new Choice<>(11, TAGGED, GET_SWEEP),
            new Choice<>(12, TAGGED, SEARCH_SWEEPS),
            new Choice<>(13, ARCHIVE, LIMIT),
            new Choice<>(14, ARCHIVE, FORGET),
            new Choice<>(15, ARCHIVE, WITHHOLD),
            new Choice<>(16, ARCHIVE, RESTORE_FINISHED),
            new Choice<>(17, ARCHIVE, Schema.of(RoomCommands.CountWaiting.class)),
            new Choice<>(18, ARCHIVE, SUPPLY_ROW)));

    private CommandSchemas() {}
}
