package io.ringrift.agent.state;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.Prepared;
import io.ringrift.agent.state.finished.SuppliedRows;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns random entries into those that a leader writes, which supplies the rows of each request. */
final class SuppliedEntries {
    private SuppliedEntries() {}

    /** One entry for each request, so that the leader knows the state before it. */
    static List<byte[]> split(byte[] entry) throws IOException {
        Decoder in = new Decoder(entry);
        int kind = in.tag();
        if (kind == EntryKinds.BEGIN) {
            return List.of(entry);
        }
        long epoch = in.number();
        long now = in.number();
        List<byte[]> entries = new ArrayList<>();
        for (byte[] request : in.many(Decoder::bytes)) {
            // No agent has the answer to a read remembered.
            StateRequest decoded = StateRequest.decode(request);
            byte[] sent = decoded.command() instanceof Command.Read
                    ? decoded.with(Optional.empty()).encode()
                    : request;
            entries.add(ReplicatedState.batch(kind, epoch, now, List.of(sent)));
        }
        return entries;
    }

    /** The entry with the rows that its one request needs in the leader's state. */
    static byte[] withRows(byte[] entry, ReplicatedState leader) throws IOException {
        Decoder in = new Decoder(entry);
        int kind = in.tag();
        if (kind == EntryKinds.BEGIN) {
            return entry;
        }
        long epoch = in.number();
        long now = in.number();
        byte[] request = in.many(Decoder::bytes).getFirst();
        List<byte[]> all = rows(leader.work()
                .requests
                .neededRows
                .of(StateRequest.decode(request).command()));
        all.add(request);
        return ReplicatedState.batch(kind, epoch, now, all);
    }

    static List<byte[]> rows(List<FinishedItem> items) {
        List<byte[]> all = new ArrayList<>();
        for (FinishedItem item : items) {
            SuppliedRows.commands(Prepared.item(item, true).get())
                    .forEach(piece -> all.add(StateRequest.of(piece).encode()));
        }
        return all;
    }
}
