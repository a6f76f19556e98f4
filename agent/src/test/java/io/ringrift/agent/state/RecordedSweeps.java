package io.ringrift.agent.state;

import static io.ringrift.agent.state.SweepReplica.HOUR;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.SweepLimits;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** The commands that tests of sweeps with a record share. */
final class RecordedSweeps {
    static final String TYPE = "train";

    private RecordedSweeps() {}

    /** Submits the numbers from {@code first} to {@code last}, with a hold and a reader if {@code reading}. */
    static SweepCommands.Submit submit(String name, long first, long last, int configBytes, boolean reading) {
        byte[] config = SweepReplica.document(configBytes);
        return new SweepCommands.Submit(
                name,
                SweepReplica.work("", TYPE, reading ? 72 * HOUR : 0),
                LongStream.rangeClosed(first, last)
                        .mapToObj(number -> new SweepCommands.Item(number, config))
                        .toList(),
                OptionalLong.empty(),
                "",
                reading,
                false,
                false,
                SweepLimits.CURRENT);
    }

    static SweepCommands.Progress progress(Replica replica, String name) {
        return (SweepCommands.Progress) replica.ask(new SweepCommands.Get(name, Scope.ALL));
    }

    static Command bulk(Action action, String name) {
        return new QueueCommands.Bulk(action, List.of(), Filter.of("").ofSweep(name), Optional.empty());
    }
}
