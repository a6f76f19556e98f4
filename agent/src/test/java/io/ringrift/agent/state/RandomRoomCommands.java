package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.ResultGroup;
import io.ringrift.agent.state.model.RoomCommands;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/** Draws commands for today's rules, for the ids and types of {@link ReplicatedStateProperties}. */
final class RandomRoomCommands {
    private RandomRoomCommands() {}

    static Command next(Random random, long now) {
        String type = "t" + random.nextInt(3);
        String sweep = "s" + random.nextInt(3);
        String id = sweep + "-" + random.nextInt(6);
        return switch (random.nextInt(8)) {
            case 0 -> new RoomCommands.Limit(1_000, 1_000, 2);
            case 1 ->
                new RoomCommands.Forget(LongStream.range(0, 3_000)
                        .map(back -> Math.max(0, now - back) * 1_000)
                        .boxed()
                        .toList());
            case 2, 3 ->
                new RoomCommands.Withhold(
                        List.of(
                                new ResultGroup(type, "", random.nextBoolean()),
                                new ResultGroup(RecordedSweeps.TYPE, sweep + "-", false)),
                        random.nextInt(5) == 0,
                        Set.of("w" + random.nextInt(30), id));
            case 4 -> RecordedSweeps.submit(sweep, 0, random.nextInt(6), 10, random.nextBoolean());
            case 5 -> new Command.CancelWork(id);
            case 6 -> new Command.RetryWork(id);
            default -> RecordedSweeps.bulk(List.of(Action.values()).get(random.nextInt(4)), sweep);
        };
    }
}
