package io.ringrift.agent.state.compat;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.SweepCommands;
import java.io.IOException;
import java.util.List;

/**
 * Switches to {@link EntryKinds#SAFE_RESULTS} with the first submission that the older rules could lose a result of.
 * Until then, a cluster can go back to the previous release.
 */
public final class SafeResults {
    private SafeResults() {}

    /** The kind of an entry with these encoded requests, unless they need a higher one. */
    public static int entryKind(List<byte[]> requests, WritableKinds kinds) {
        return kinds.mayBegin(EntryKinds.SAFE_RESULTS) && requests.stream().anyMatch(SafeResults::needsThem)
                ? EntryKinds.SAFE_RESULTS
                : EntryKinds.USUAL;
    }

    private static boolean needsThem(byte[] request) {
        try {
            // Inputs came with this kind, and holds later.
            return StateRequest.kind(request) >= EntryKinds.CORDONS
                    && switch (StateRequest.decode(request).command()) {
                        case Command.AddWork(var items) -> items.stream().anyMatch(SafeResults::hasInputs);
                        case QueueCommands.Submit submit ->
                            submit.items().stream().anyMatch(SafeResults::hasInputs);
                        case SweepCommands.Submit sweep ->
                            sweep.template().terms().holdMillis() > 0 || hasInputs(sweep.template());
                        default -> false;
                    };
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static boolean hasInputs(Command.NewWork work) {
        return work.terms().keepsInputs();
    }
}
