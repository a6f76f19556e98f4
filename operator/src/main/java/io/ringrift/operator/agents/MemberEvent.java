package io.ringrift.operator.agents;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/** What an agent's event tells of another member. */
record MemberEvent(String member, boolean alive) {
    static final String NAME = "member";

    /** Whether the event is about a pool member. Those come and go without changing anything in the cluster. */
    static boolean isOfPool(String data) {
        try {
            return new JsonObject(data).getValue("pool") != null;
        } catch (DecodeException e) {
            return false;
        }
    }

    /**
     * Empty where it is not what agents send.
     *
     * @param data JSON
     */
    static Optional<MemberEvent> read(String data) {
        try {
            JsonObject event = new JsonObject(data);
            return Optional.ofNullable(event.getString("node_id"))
                    .map(member -> new MemberEvent(member, "ALIVE".equals(event.getString("state"))));
        } catch (DecodeException | ClassCastException e) {
            return Optional.empty();
        }
    }
}
