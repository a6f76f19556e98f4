package io.ringrift.agent.state.model.tagged;

import static io.ringrift.agent.state.codec.FieldTypes.BYTES;
import static io.ringrift.agent.state.codec.FieldTypes.COUNTER;
import static io.ringrift.agent.state.codec.FieldTypes.FLAG;
import static io.ringrift.agent.state.codec.FieldTypes.INTEGER;
import static io.ringrift.agent.state.codec.FieldTypes.NUMBER;
import static io.ringrift.agent.state.codec.FieldTypes.OPTIONAL_NUMBER;
import static io.ringrift.agent.state.codec.FieldTypes.TEXT;
import static io.ringrift.agent.state.codec.FieldTypes.constant;
import static io.ringrift.agent.state.codec.FieldTypes.list;
import static io.ringrift.agent.state.codec.FieldTypes.optional;
import static io.ringrift.agent.state.codec.FieldTypes.upTo;
import static io.ringrift.agent.state.codec.Schema.field;
import static io.ringrift.agent.state.model.EntryKinds.SAFE_RESULTS;
import static io.ringrift.agent.state.model.EntryKinds.TAGGED;

import io.ringrift.agent.state.codec.Schema;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.Lock;
import io.ringrift.agent.state.model.NumberSet;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkHistory;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkLease;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.timeline.Timeline;

/** The rows of a snapshot. The first field of each is its key. */
public final class RowSchemas {
    public static final Schema<KeyValue> KEY = Schema.of(
            KeyValue.class,
            field(1, TEXT, KeyValue::key),
            field(2, BYTES, KeyValue::value),
            field(3, COUNTER, KeyValue::version));

    public static final Schema<Job> JOB = Schema.of(
            Job.class,
            field(1, TEXT, Job::id),
            field(2, TEXT, Job::node),
            field(3, BYTES, Job::details),
            field(4, constant(Job.Status.values()), Job::status),
            field(5, NUMBER, Job::assignedMillis),
            field(6, NUMBER, Job::changedMillis),
            field(7, BYTES, Job::outcome));

    public static final Schema<Lock> LOCK = Schema.of(
            Lock.class,
            field(1, TEXT, Lock::name),
            field(2, TEXT, Lock::owner),
            field(3, COUNTER, Lock::token),
            field(4, NUMBER, Lock::expiresMillis),
            field(5, NUMBER, Lock::ttlMillis),
            field(6, optional(TEXT), Lock::holder));

    public static final Schema<TypeRule> TYPE_RULE = Schema.of(
            TypeRule.class,
            field(1, TEXT, TypeRule::type),
            field(2, OPTIONAL_NUMBER, TypeRule::limit),
            field(3, FLAG, TypeRule::paused));

    public static final Schema<Cordon> CORDON = Schema.of(
            Cordon.class,
            field(1, TEXT, Cordon::node),
            field(2, TEXT, Cordon::owner),
            field(3, optional(TEXT), Cordon::reason),
            field(4, NUMBER, Cordon::sinceMillis),
            field(5, OPTIONAL_NUMBER, Cordon::expiresMillis));

    private static final WorkItem.Status[] HELD = {WorkItem.Status.CLAIMED, WorkItem.Status.RUNNING};

    private static final Schema<WorkHistory> HISTORY = Schema.of(
                    WorkHistory.class,
                    field(1, upTo(WorkHistory.MAX_INTERRUPTIONS), WorkHistory::interruptions),
                    field(2, list(TEXT), WorkHistory::inputs),
                    field(3, optional(constant(HELD)), WorkHistory::resumable))
            .absentAs(WorkHistory.NONE);

    private static final Schema<WorkLease> LEASE = Schema.of(
                    WorkLease.class,
                    field(1, NUMBER, WorkLease::heartbeatMillis),
                    field(2, NUMBER, WorkLease::retryMillis),
                    field(3, NUMBER, WorkLease::notBeforeMillis),
                    field(4, list(TEXT), WorkLease::dependsOn),
                    field(5, INTEGER, WorkLease::untaken),
                    field(6, FLAG, WorkLease::cancelled),
                    field(7, FLAG, WorkLease::delivered),
                    field(8, BYTES, WorkLease::progress),
                    field(9, HISTORY, WorkLease::history))
            .absentAs(WorkLease.NONE);

    private static final Schema<Attempt> ATTEMPT = Schema.of(
            Attempt.class,
            field(1, INTEGER, Attempt::number),
            field(2, TEXT, Attempt::node),
            field(3, NUMBER, Attempt::startedMillis),
            field(4, NUMBER, Attempt::endedMillis),
            field(5, constant(Attempt.Outcome.values()), Attempt::outcome),
            field(6, TEXT, Attempt::error));

    private static final Schema<Reading> READING = Schema.of(
                    Reading.class,
                    field(1, NUMBER, Reading::untilReadMillis).since(SAFE_RESULTS),
                    field(2, NUMBER, Reading::awaitedUntilMillis).since(SAFE_RESULTS),
                    field(3, NUMBER, Reading::refusedBytes).since(SAFE_RESULTS),
                    field(4, NUMBER, Reading::waitingSinceMillis).since(SAFE_RESULTS))
            .absentAs(Reading.NONE);

    private static final Schema<Timeline> TIMELINE = Schema.of(
                    Timeline.class,
                    field(1, NUMBER, Timeline::startedMillis),
                    field(2, NUMBER, Timeline::endNumber),
                    field(3, NUMBER, Timeline::holdMillis),
                    field(4, FLAG, Timeline::restored),
                    field(5, list(ATTEMPT), Timeline::attempts),
                    field(6, TEXT, Timeline::submitter),
                    field(7, NUMBER, Timeline::leaseMillis),
                    field(8, READING, Timeline::reading).since(SAFE_RESULTS))
            .absentAs(Timeline.NONE);

    public static final Schema<WorkItem> ITEM = Schema.of(
            WorkItem.class,
            field(1, TEXT, WorkItem::id),
            field(2, TEXT, WorkItem::type),
            field(3, BYTES, WorkItem::config),
            field(4, INTEGER, WorkItem::priority),
            field(5, INTEGER, WorkItem::maxAttempts),
            field(6, NUMBER, WorkItem::timeoutMillis),
            field(7, NUMBER, WorkItem::sequence),
            field(8, NUMBER, WorkItem::createdMillis),
            field(9, constant(WorkItem.Status.values()), WorkItem::status),
            field(10, INTEGER, WorkItem::attempts),
            field(11, optional(TEXT), WorkItem::claimant),
            field(12, NUMBER, WorkItem::changedMillis),
            field(13, NUMBER, WorkItem::deadlineMillis),
            field(14, BYTES, WorkItem::outcome),
            field(15, LEASE, WorkItem::lease),
            field(16, TIMELINE, WorkItem::timeline),
            field(17, TEXT, WorkItem::sweep).since(TAGGED),
            field(18, NUMBER, WorkItem::number).since(TAGGED));

    private static final Schema<Sweep.Options> OPTIONS = Schema.of(
            Sweep.Options.class,
            field(1, INTEGER, Sweep.Options::priority),
            field(2, INTEGER, Sweep.Options::maxAttempts),
            field(3, NUMBER, Sweep.Options::timeoutMillis),
            field(4, NUMBER, Sweep.Options::heartbeatMillis),
            field(5, NUMBER, Sweep.Options::retryMillis));

    private static final Schema<NumberSet.Range> RANGE = Schema.of(
            NumberSet.Range.class, field(1, NUMBER, NumberSet.Range::first), field(2, NUMBER, NumberSet.Range::last));

    private static final Schema<NumberSet> NUMBERS =
            Schema.of(NumberSet.class, field(1, list(RANGE), NumberSet::ranges));

    private static final Schema<Sweep.Gone> GONE = Schema.of(
            Sweep.Gone.class,
            field(1, NUMBER, Sweep.Gone::completed),
            field(2, NUMBER, Sweep.Gone::failed),
            field(3, NUMBER, Sweep.Gone::cancelled),
            field(4, NUMBER, Sweep.Gone::deleted),
            field(5, NUMBER, Sweep.Gone::endNumber),
            field(6, NUMBER, Sweep.Gone::counter));

    private static final Schema<Sweep.Failures> FAILURES = Schema.of(
            Sweep.Failures.class,
            field(1, NUMBER, Sweep.Failures::attempts),
            field(2, TEXT, Sweep.Failures::workId),
            field(3, TEXT, Sweep.Failures::error));

    public static final Schema<Sweep> SWEEP = Schema.of(
            Sweep.class,
            field(1, TEXT, Sweep::name),
            field(2, TEXT, Sweep::type),
            field(3, OPTIONS, Sweep::options),
            field(4, TEXT, Sweep::submitter),
            field(5, OPTIONAL_NUMBER, Sweep::size),
            field(6, TEXT, Sweep::digest),
            field(7, NUMBER, Sweep::createdMillis),
            field(8, NUMBER, Sweep::changedMillis),
            field(9, NUMBER, Sweep::readUntilMillis),
            field(10, OPTIONAL_NUMBER, Sweep::lowest),
            field(11, OPTIONAL_NUMBER, Sweep::highest),
            field(12, NUMBERS, Sweep::completedOrKept),
            field(13, GONE, Sweep::gone),
            field(14, NUMBER, Sweep::resultBytes),
            field(15, FAILURES, Sweep::failures),
            field(16, NUMBERS, Sweep::submitted));

    public static final Schema<SweepLimits> SWEEP_LIMITS = Schema.of(
            SweepLimits.class,
            field(1, upTo(100), SweepLimits::keptPercent),
            field(2, upTo(100), SweepLimits::itemPercent),
            field(3, upTo(100), SweepLimits::heldItemPercent),
            field(4, upTo(100), SweepLimits::resultPercent),
            field(5, NUMBER, SweepLimits::smallSweepBytes),
            field(6, NUMBER, SweepLimits::smallResultBytes),
            field(7, NUMBER, SweepLimits::readerMillis),
            field(8, INTEGER, SweepLimits::maxRecords),
            field(9, INTEGER, SweepLimits::maxRanges));

    private RowSchemas() {}
}
