package io.ringrift.agent.peers;

import io.ringrift.agent.raft.LogEnd;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a disk remembers of Raft, as JSON: on that disk, and in messages. */
public final class PeerDiskJson {
    /** More voters than anybody should have. */
    private static final int MAX_FOUNDERS = 64;

    private PeerDiskJson() {}

    public static JsonObject write(PeerDisk disk) {
        JsonObject json = new JsonObject()
                .put("peer", disk.self().toString())
                .put("incarnation", disk.incarnation())
                .put("founders", founders(disk.founders()));
        disk.end().ifPresent(end -> json.put("end", write(end)));
        disk.origin().ifPresent(origin -> json.put("origin", write(origin)));
        return json;
    }

    /** Empty where it is malformed. */
    public static Optional<PeerDisk> read(JsonObject json) {
        try {
            return Optional.of(read(new Fields(json)));
        } catch (Malformed damaged) {
            return Optional.empty();
        }
    }

    static PeerDisk read(Fields disk) throws Malformed {
        return new PeerDisk(
                disk.optionalPeer("peer").orElseThrow(() -> new Malformed("peer")),
                disk.number("incarnation", 0),
                founders(disk),
                end(disk, "end"),
                end(disk, "origin"));
    }

    static JsonArray founders(List<PeerId> founders) {
        JsonArray json = new JsonArray();
        founders.forEach(founder -> json.add(founder.toString()));
        return json;
    }

    static List<PeerId> founders(Fields of) throws Malformed {
        List<PeerId> founders = new ArrayList<>();
        for (Object founder : of.array("founders", MAX_FOUNDERS)) {
            founders.add(PeerId.parse(founder.toString()).orElseThrow(() -> new Malformed("founders")));
        }
        return founders;
    }

    private static JsonObject write(LogEnd end) {
        return new JsonObject()
                .put("incarnation", end.incarnation())
                .put("term", end.term())
                .put("index", end.index())
                .put("time", end.millis());
    }

    private static Optional<LogEnd> end(Fields disk, String name) throws Malformed {
        if (!disk.has(name)) {
            return Optional.empty();
        }
        Fields end = disk.object(name);
        return Optional.of(new LogEnd(
                end.number("incarnation", 0), end.number("term", 0), end.number("index", -1), end.number("time", 0)));
    }
}
