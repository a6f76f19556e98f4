package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.WorkHistory;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkLease;
import io.ringrift.agent.state.model.WorkLeaseBuilder;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.timeline.Timeline;
import io.ringrift.agent.state.timeline.TimelineBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Work items in snapshots 1 to 4, and in answers. It reads into builders, so that a new field changes nothing here. */
public final class ItemCodec {
    static final List<Status> STATUSES =
            List.of(Status.PENDING, Status.CLAIMED, Status.RUNNING, Status.COMPLETED, Status.FAILED, Status.CANCELLED);

    private static final int RESTORED = 1;
    private static final int HAS_TOKEN_FIELDS = 2;

    private ItemCodec() {}

    public static RowCodec<WorkItem> of(int version) {
        return new RowCodec<>((out, item) -> write(out, item, version), in -> read(in, version));
    }

    /** The lowest of the released {@link Formats} that can hold the item. */
    public static int version(WorkItem item) {
        if (!item.timeline().isNone()) {
            return Formats.SWEEPS;
        }
        if (!item.lease().history().equals(WorkHistory.NONE)) {
            return Formats.CORDONS;
        }
        return item.status() != Status.CANCELLED && item.lease().isNone() ? Formats.PLAIN : Formats.LEASES;
    }

    /** The item as agents know it that read no higher version. For the first version, cancelled work has failed. */
    static WorkItem reducedTo(int version, WorkItem item) {
        WorkItem reduced = version < Formats.SWEEPS ? item.with(Timeline.NONE) : item;
        if (version > Formats.PLAIN) {
            return version >= Formats.CORDONS
                    ? reduced
                    : reduced.with(item.lease().withHistory(WorkHistory.NONE));
        }
        return reduced.withStatus(item.status() == Status.CANCELLED ? Status.FAILED : item.status())
                .with(WorkLease.NONE);
    }

    static void write(Encoder out, WorkItem item, int version) throws IOException {
        out.text(item.id()).text(item.type()).bytes(item.config());
        out.number(item.priority()).number(item.maxAttempts()).number(item.timeoutMillis());
        out.number(item.sequence()).number(item.createdMillis()).constant(item.status());
        out.number(item.attempts()).optional(item.claimant());
        out.number(item.changedMillis()).number(item.deadlineMillis()).bytes(item.outcome());
        if (version > Formats.PLAIN) {
            write(out, item.lease(), version);
        }
        if (version >= Formats.SWEEPS) {
            write(out, item.timeline());
        }
    }

    static WorkItem read(Decoder in, int version) throws IOException {
        int statuses = version == Formats.PLAIN ? STATUSES.indexOf(Status.CANCELLED) : STATUSES.size();
        return WorkItem.blank()
                .id(in.text())
                .type(in.text())
                .config(in.bytes())
                .priority(in.number(Integer.MAX_VALUE))
                .maxAttempts(in.number(Integer.MAX_VALUE))
                .timeoutMillis(in.number())
                .sequence(in.number())
                .createdMillis(in.number())
                .status(STATUSES.get(in.tag(statuses, "status")))
                .attempts(in.number(Integer.MAX_VALUE))
                .claimant(in.optionalText())
                .changedMillis(in.number())
                .deadlineMillis(in.number())
                .outcome(in.bytes())
                .lease(version > Formats.PLAIN ? readLease(in, version) : WorkLease.NONE)
                .timeline(version >= Formats.SWEEPS ? readTimeline(in) : Timeline.NONE)
                .build();
    }

    private static void write(Encoder out, WorkLease lease, int version) throws IOException {
        out.number(lease.heartbeatMillis()).number(lease.retryMillis()).number(lease.notBeforeMillis());
        out.texts(lease.dependsOn()).number(lease.untaken());
        out.flag(lease.cancelled()).flag(lease.delivered()).bytes(lease.progress());
        if (version >= Formats.CORDONS) {
            WorkHistory history = lease.history();
            out.number(history.interruptions())
                    .texts(history.inputs())
                    .flag(history.resumable().isPresent());
            if (history.resumable().isPresent()) {
                out.flag(history.resumable().get() == Status.RUNNING);
            }
        }
    }

    private static WorkLease readLease(Decoder in, int version) throws IOException {
        WorkLease lease = WorkLeaseBuilder.builder(WorkLease.NONE)
                .heartbeatMillis(in.number())
                .retryMillis(in.number())
                .notBeforeMillis(in.number())
                .dependsOn(in.texts())
                .untaken(in.number(Integer.MAX_VALUE))
                .cancelled(in.flag())
                .delivered(in.flag())
                .progress(in.bytes())
                .history(version >= Formats.CORDONS ? readHistory(in) : WorkHistory.NONE)
                .build();
        return lease.isNone() ? WorkLease.NONE : lease;
    }

    private static WorkHistory readHistory(Decoder in) throws IOException {
        WorkHistory history = new WorkHistory(
                in.number(WorkHistory.MAX_INTERRUPTIONS),
                in.texts(),
                in.flag() ? Optional.of(in.flag() ? Status.RUNNING : Status.CLAIMED) : Optional.empty());
        return history.equals(WorkHistory.NONE) ? WorkHistory.NONE : history;
    }

    private static void write(Encoder out, Timeline timeline) throws IOException {
        boolean hasTokenFields = !timeline.submitter().isEmpty() || timeline.leaseMillis() > 0;
        out.number(timeline.startedMillis()).number(timeline.endNumber()).number(timeline.holdMillis());
        out.tag((timeline.restored() ? RESTORED : 0) | (hasTokenFields ? HAS_TOKEN_FIELDS : 0));
        out.many(timeline.attempts(), (to, attempt) -> {
            to.number(attempt.number()).text(attempt.node());
            to.number(attempt.startedMillis()).number(attempt.endedMillis());
            to.constant(attempt.outcome()).text(attempt.error());
        });
        if (hasTokenFields) {
            out.text(timeline.submitter()).number(timeline.leaseMillis());
        }
    }

    private static Timeline readTimeline(Decoder in) throws IOException {
        TimelineBuilder builder = TimelineBuilder.builder(Timeline.NONE)
                .startedMillis(in.number())
                .endNumber(in.number())
                .holdMillis(in.number());
        int flags = in.tag((RESTORED | HAS_TOKEN_FIELDS) + 1, "flags of a timeline");
        builder.restored((flags & RESTORED) != 0).attempts(List.copyOf(in.many(ItemCodec::readAttempt)));
        if ((flags & HAS_TOKEN_FIELDS) != 0) {
            builder.submitter(in.text()).leaseMillis(in.number());
        }
        Timeline timeline = builder.build();
        return timeline.isNone() ? Timeline.NONE : timeline;
    }

    private static Attempt readAttempt(Decoder in) throws IOException {
        return new Attempt(
                in.number(Integer.MAX_VALUE),
                in.text(),
                in.number(),
                in.number(),
                in.constant(Attempt.Outcome.values()),
                in.text());
    }
}
