package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.QueueAnswers.Disposition;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.sweep.Differences;
import io.ringrift.agent.state.sweep.ItemCounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.StreamSupport;

/** Applies one request of a sweep's submitter: all of it, or nothing. */
final class SweepSubmissions {
    private final WorkTable table;
    private final Submissions submissions;

    /** The record as it is going to be, and what has to be stored for that. */
    private static final class Plan {
        private final List<Receipt> receipts = new ArrayList<>();
        private final List<WorkItem> added = new ArrayList<>();

        /** By their numbers. */
        private final Map<Long, WorkSummary> existing = new LinkedHashMap<>();

        private Sweep sweep;
        private long present;
    }

    SweepSubmissions(WorkTable table, Submissions submissions) {
        this.table = table;
        this.submissions = submissions;
    }

    Answer submit(SweepCommands.Submit by, long now) {
        table.rules = table.rules.with(by.limits());
        Plan plan = plan(by, now);
        if (!by.dryRun()) {
            if (!plan.added.isEmpty()) {
                submissions.requireDependencies(by.template(), Set.of());
                table.space.require(plan.added);
            }
            if (table.sweeps.find(by.name()).isEmpty()) {
                makeRoomForRecord(by);
            }
            store(by, plan, now);
        }
        // An item fails at once if what it depends on has failed.
        plan.receipts.replaceAll(receipt -> table.summary(receipt.id())
                .map(item -> new Receipt(item.id(), item.status(), receipt.disposition()))
                .orElse(receipt));
        Sweep sweep = table.sweeps.find(by.name()).orElseGet(() -> begin(by, now));
        return new SweepCommands.Submitted(table.space.sweeps.progress(sweep, now), plan.receipts);
    }

    private Plan plan(SweepCommands.Submit by, long now) {
        Sweep before = table.sweeps.find(by.name()).orElseGet(() -> begin(by, now));
        new Differences(by.name(), table.rules).requireSame(before, by.template());
        Plan plan = new Plan();
        plan.sweep = before;
        plan.present = table.sweeps.itemCount(by.name());
        long submittedBefore = plan.present + before.gone().total();
        Set<Long> numbers = new HashSet<>();
        for (SweepCommands.Item wanted : by.items()) {
            if (!numbers.add(wanted.number())) {
                throw new Refused(
                        Answer.Code.INVALID_REQUEST,
                        "Two items have the number " + wanted.number() + "; nothing was added. Send each number once.");
            }
            plan.receipts.add(plan(by, wanted, plan, now));
        }
        long submitted = plan.present + plan.sweep.gone().total();
        plan.sweep = plan.sweep
                .withSize(size(before.size(), by.size(), submitted))
                .withDigest(submitted > submittedBefore ? by.digest() : before.digest())
                .withChangedMillis(now);
        return plan;
    }

    private Receipt plan(SweepCommands.Submit by, SweepCommands.Item wanted, Plan plan, long now) {
        String id = id(by, wanted);
        WorkSummary item = table.summary(id).orElse(null);
        if (item != null) {
            if (differs(item, by, wanted)) {
                throw new Differences(by.name(), table.rules)
                        .refusal(
                                item,
                                table.readForAnswer(item, false).map(WorkItem::config),
                                by.template(),
                                wanted.config());
            }
            if (!item.isOfSweep()) {
                count(by, wanted, plan);
            }
            plan.existing.put(wanted.number(), item);
            return new Receipt(id, item.status(), Disposition.EXISTS);
        }
        if (by.skipsForgotten() && plan.sweep.completedOrKept().contains(wanted.number())) {
            return new Receipt(id, WorkItem.Status.COMPLETED, Disposition.FORGOTTEN);
        }
        boolean isNew = count(by, wanted, plan);
        plan.added.add(Submissions.item(by.template(), submissions.sequence + plan.added.size() + 1, id, now)
                .withConfig(wanted.config())
                .withSweep(plan.sweep.name())
                .withNumber(wanted.number()));
        return new Receipt(id, WorkItem.Status.PENDING, isNew ? Disposition.CREATED : Disposition.CREATED_AGAIN);
    }

    /** The existing item for which the request is going to be refused. */
    Optional<WorkSummary> firstDifferent(SweepCommands.Submit by) {
        return by.items().stream()
                .flatMap(wanted -> table.summary(id(by, wanted)).filter(item -> differs(item, by, wanted)).stream())
                .findFirst();
    }

    private static String id(SweepCommands.Submit by, SweepCommands.Item wanted) {
        return Sweep.idPrefix(by.name()) + wanted.number();
    }

    private static boolean differs(WorkSummary item, SweepCommands.Submit by, SweepCommands.Item wanted) {
        return !item.type().equals(by.template().type()) || !item.hasConfig(wanted.config());
    }

    /** Returns whether the sweep never had this number. */
    private static boolean count(SweepCommands.Submit by, SweepCommands.Item wanted, Plan plan) {
        long gone = plan.sweep.gone().total();
        plan.sweep = ItemCounts.afterAdding(plan.sweep, wanted.number(), plan.present++, by.limits());
        return plan.sweep.gone().total() == gone;
    }

    private void store(SweepCommands.Submit by, Plan plan, long now) {
        table.sweeps.put(plan.sweep);
        if (by.reading() && Scope.ofSubmitter(by.template().terms().submitter()).contains(plan.sweep)) {
            table.noteReader(by.name(), now);
        }
        plan.existing.forEach((number, item) -> {
            WorkSummary joined = item.isOfSweep() ? item : table.moveToSweep(item, plan.sweep.name(), number);
            submissions.holdAgain(joined, by.template().terms(), now);
        });
        submissions.store(plan.added, now);
    }

    /** A sweep that grows beyond its size without a new one has an unknown size again. */
    private static OptionalLong size(OptionalLong before, OptionalLong given, long submitted) {
        if (given.isPresent()) {
            return OptionalLong.of(Math.max(Math.max(before.orElse(0), given.getAsLong()), submitted));
        }
        return submitted > before.orElse(0) ? OptionalLong.empty() : before;
    }

    private static Sweep begin(SweepCommands.Submit by, long now) {
        NewWork template = by.template();
        return Sweep.begin(
                by.name(),
                template.type(),
                Sweep.Options.of(template),
                template.terms().submitter(),
                now);
    }

    /** The finished items of a dropped record stay, as items without a sweep. */
    private void makeRoomForRecord(SweepCommands.Submit by) {
        int most = Math.max(by.limits().maxRecords(), table.archived.limit().records());
        if (table.sweeps.all().size() < most) {
            return;
        }
        String dropped = table.sweeps
                .nextToDrop()
                .orElseThrow(() -> new Refused(
                        Answer.Code.LIMIT_EXCEEDED,
                        most + " sweeps have unfinished items or held results, which is the most."
                                + " Send this one again when one has ended." + table.space.sweeps.describeLargest(),
                        Map.of("retry", "later")))
                .name();
        StreamSupport.stream(
                        table.range(Sweep.idPrefix(dropped), Optional.empty()).spliterator(), false)
                .filter(item -> item.sweep().equals(dropped))
                .toList()
                .forEach(item -> table.moveToSweep(item, "", 0));
        table.sweeps.remove(dropped);
    }
}
