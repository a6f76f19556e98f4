package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Disposition;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkLease;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.timeline.Timeline;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Adds work items: all of a request, or none. */
final class Submissions {
    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);

    /** The number of the item that was added last. */
    long sequence;

    private final WorkTable table;
    private final Dependencies dependencies;

    Submissions(WorkTable table, Dependencies dependencies) {
        this.table = table;
        this.dependencies = dependencies;
    }

    List<WorkItem> add(List<NewWork> wanted, long now) {
        Set<String> ids = new HashSet<>();
        for (NewWork work : wanted) {
            requireDependencies(work, ids);
            work.id()
                    .filter(id -> table.summary(id).isPresent() || !ids.add(id))
                    .ifPresent(id -> {
                        throw new Refused(
                                Answer.Code.ALREADY_EXISTS,
                                "There is work " + id + " already; nothing was added.",
                                Map.of("work_id", id));
                    });
        }
        List<WorkItem> added = new ArrayList<>();
        long next = sequence;
        for (NewWork work : wanted) {
            next++;
            added.add(item(work, next, unused(work, next, ids), now));
        }
        table.space.require(added);
        return store(added, now);
    }

    /** @param added they have the next numbers of {@link #sequence} */
    List<WorkItem> store(List<WorkItem> added, long now) {
        sequence += added.size();
        added.forEach(item -> table.ended.forgotten.clear(item.id()));
        return added.stream().map(item -> dependencies.begin(item, now)).toList();
    }

    /** Adds the items that do not exist, and says for each id what became of it. */
    Answer submit(QueueCommands.Submit by, long now) {
        Map<String, NewWork> fresh = new LinkedHashMap<>();
        for (NewWork work : by.items()) {
            String id = work.id()
                    .orElseThrow(() -> new Refused(Answer.Code.INVALID_REQUEST, "Every item needs a work_id."));
            if (table.summary(id).isEmpty() && !(by.skipsForgotten() && table.ended.wasCompleted(id, now))) {
                fresh.putIfAbsent(id, work);
            }
        }
        add(List.copyOf(fresh.values()), now);
        List<Receipt> receipts = new ArrayList<>();
        for (NewWork work : by.items()) {
            receipts.add(receipt(work, fresh.remove(work.id().orElseThrow()) != null, now));
        }
        return new QueueAnswers.Submitted(receipts);
    }

    private Receipt receipt(NewWork work, boolean created, long now) {
        String id = work.id().orElseThrow();
        WorkSummary item = table.summary(id).orElse(null);
        if (item == null) {
            return new Receipt(id, Status.COMPLETED, Disposition.FORGOTTEN);
        }
        if (created) {
            return new Receipt(id, item.status(), Disposition.CREATED);
        }
        if (!item.type().equals(work.type()) || !item.hasConfig(work.config())) {
            return new Receipt(id, item.status(), Disposition.DIFFERS);
        }
        holdAgain(item, work.terms(), now);
        return new Receipt(id, item.status(), Disposition.EXISTS);
    }

    /** Gives an existing item the hold of a submitter that has come back for it. */
    void holdAgain(WorkSummary item, Command.Terms terms, long now) {
        boolean isOwn = Scope.ofSubmitter(terms.submitter()).contains(item);
        boolean needsRoom = item.isOfSweep() && item.status().isFinished() && item.holdMillis() == 0;
        // A default hold is not renewed, because it may have ended by collecting.
        if (terms.holdMillis() > 0
                && !terms.untilRead()
                && isOwn
                && (!needsRoom || table.results().mayHoldAgain(item))) {
            // A hold counts from the item's end.
            long sinceEnd = item.status().isFinished() ? Math.max(0, now - item.changedMillis()) : 0;
            table.hold(item, sinceEnd + terms.holdMillis(), true);
        }
    }

    /** @param before the ids of the earlier items in the same request */
    void requireDependencies(NewWork work, Set<String> before) {
        for (String id : work.terms().dependsOn()) {
            if (table.summary(id).isEmpty() && !before.contains(id)) {
                throw new Refused(
                        Answer.Code.NOT_FOUND,
                        "There is no work " + id
                                + " to depend on, or it was finished and forgotten; nothing was added.",
                        Map.of("work_id", id));
            }
        }
    }

    private String unused(NewWork work, long number, Set<String> taken) {
        if (work.id().isPresent()) {
            return work.id().get();
        }
        String id = "work-" + number;
        while (table.summary(id).isPresent() || taken.contains(id)) {
            id += "-1";
        }
        return id;
    }

    static WorkItem item(NewWork work, long number, String id, long now) {
        long hold = work.terms().holdMillis();
        String submitter = work.terms().submitter();
        return WorkItem.blank()
                .id(id)
                .type(work.type())
                .config(work.config())
                .priority(work.priority())
                .maxAttempts(work.maxAttempts())
                .timeoutMillis(work.timeoutMillis())
                .sequence(number)
                .createdMillis(now)
                .changedMillis(now)
                .outcome(NOTHING)
                .lease(WorkLease.of(work.terms(), now))
                .timeline(
                        hold == 0 && submitter.isEmpty()
                                ? Timeline.NONE
                                : Timeline.NONE
                                        .withHoldMillis(hold)
                                        .withSubmitter(submitter)
                                        .withReading(work.terms().untilRead() ? Reading.forUpTo(hold) : Reading.NONE))
                .build();
    }
}
