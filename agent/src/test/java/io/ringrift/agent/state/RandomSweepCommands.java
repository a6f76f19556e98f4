package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.json;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.Retention;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Draws commands of {@link EntryKinds#SWEEPS} for the ids, types and nodes of {@link ReplicatedStateProperties}. */
final class RandomSweepCommands {
    private RandomSweepCommands() {}

    static Command next(Random random) {
        String id = "w" + random.nextInt(30);
        String node = "n" + random.nextInt(4);
        String type = "t" + random.nextInt(3);
        Filter filter = Filter.of("w" + (random.nextBoolean() ? "" : random.nextInt(3)));
        Command.Terms terms = new Command.Terms(20_000, 0, 0, List.of(), false, random.nextInt(2) * 90_000L);
        NewWork work = new NewWork(Optional.of(id), type, json("{}"), 50, 3, 1 + random.nextInt(40_000), terms);
        return switch (random.nextInt(15)) {
            case 0, 1 -> new QueueCommands.Submit(List.of(work), random.nextBoolean());
            case 2 -> new Command.AddWork(List.of(work));
            case 3, 4 ->
                new QueueCommands.Postpone(
                        id, node, 1 + random.nextInt(2), random.nextInt(9_000), "why", Optional.empty());
            case 5 -> new QueueCommands.Evict(node, "why", 0, Long.MAX_VALUE);
            case 6, 7 ->
                new QueueCommands.Bulk(
                        List.of(Action.values()).get(random.nextInt(4)),
                        random.nextBoolean() ? List.of(id) : List.of(),
                        filter,
                        Optional.empty());
            case 8 -> new Command.ClaimWork(node, Set.of(type), 2, Set.of(type));
            case 9 -> new QueueCommands.Rest(node, Set.of(type), Set.of());
            case 10 -> new QueueCommands.Keep(new Retention(random.nextInt(200_000), random.nextInt(400_000)));
            case 11 ->
                new QueueCommands.Search(filter, random.nextBoolean(), random.nextBoolean(), Optional.empty(), 5);
            case 12 ->
                new QueueCommands.ReadEnded(
                        filter, false, random.nextBoolean() ? EndCursor.START : new EndCursor(0, 0), 5);
            case 13 -> new Command.LimitState(random.nextBoolean() ? 12_000 : Budget.MAX_BYTES);
            default -> random.nextInt(4) == 0 ? new QueueCommands.Downgrade() : new QueueCommands.Count(filter);
        };
    }
}
