package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.backup.StateMemory;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.Retention;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A state under today's rules, with a leader that decides about room after every entry, and workers. */
public final class ArchivingLeader {
    public static final long MIB = 1L << 20;
    static final long DAY = 86_400_000;

    public final Replica replica;
    private final Map<Integer, byte[]> results = new HashMap<>();

    public ArchivingLeader(Replica replica, long limitBytes) {
        this.replica = replica;
        ask(StateMemory.finishedRoom(Replica.DEFAULT_HEAP_BYTES, limitBytes));
        ask(new QueueCommands.Keep(new Retention(3 * DAY, 7 * DAY)));
    }

    /** With the least room that a cluster with the default memory has. */
    ArchivingLeader() {
        this(new Replica(), 0);
    }

    public Answer ask(Command command) {
        return replica.askAndPlanRoom(command);
    }

    public void add(String id, String type, String... dependsOn) {
        var terms = new Command.Terms(60_000, 0, 0, List.of(dependsOn), dependsOn.length > 0);
        assertThat(ask(new Command.AddWork(
                        List.of(new Command.NewWork(Optional.of(id), type, json("{}"), 50, 1, DAY, terms)))))
                .isInstanceOf(Answer.Added.class);
    }

    /** Submits the numbers from 1 on, with the default hold, as the route does. */
    public void sweep(String name, String type, int first, int last) {
        var terms = new Command.Terms(60_000, 0, 0, List.of(), false, 3 * DAY, "", true);
        var submit = RecordedSweeps.submit(name, first, last, 2, false)
                .withTemplate(new Command.NewWork(Optional.empty(), type, json("{}"), 50, 3, DAY, terms));
        assertThat(ask(submit)).isInstanceOf(SweepCommands.Submitted.class);
    }

    public List<WorkItem> start(String type, int max) {
        List<WorkItem> claimed = ((Answer.Claimed) ask(new Command.ClaimWork("w", Set.of(type), max))).items();
        claimed.forEach(item -> ask(new Command.StartWork(item.id(), "w")));
        return claimed;
    }

    /** A result is always accepted. */
    public void complete(WorkItem item, int bytes) {
        byte[] result = results.computeIfAbsent(bytes, SweepReplica::document);
        assertThat(ask(new Command.CompleteWork(item.id(), "w", result))).isInstanceOf(Answer.Work.class);
    }

    /** Runs jobs of this type, so many at a time, until none starts. Returns how many ran. */
    public int run(String type, int slots, int resultBytes) {
        int ran = 0;
        for (List<WorkItem> items = start(type, slots); !items.isEmpty(); items = start(type, slots)) {
            items.forEach(item -> complete(item, resultBytes));
            ran += items.size();
        }
        return ran;
    }

    public boolean has(String id) {
        return replica.state.work().find(id).isPresent();
    }

    long waiting(String type) {
        return ((Answer.Waiting) replica.state.read(new RoomCommands.CountWaiting(), OptionalLong.empty()))
                .types().stream()
                        .filter(found -> found.type().equals(type))
                        .mapToLong(RoomCommands.WaitingType::items)
                        .sum();
    }

    void acknowledge(String... ids) {
        ask(new QueueCommands.Bulk(Action.ACKNOWLEDGE, List.of(ids), Filter.of(""), Optional.empty()));
    }

    long finishedBytes() {
        return replica.state.finished().bytes();
    }
}
