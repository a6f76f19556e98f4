package io.ringrift.operator.agents;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/** An agent's event that says which Raft group holds replicated state. */
record StateEvent(String group) {
    static final String NAME = "state";

    /** Empty where the JSON is not what agents send. */
    static Optional<StateEvent> read(String data) {
        try {
            return Optional.ofNullable(new JsonObject(data).getString("group")).map(StateEvent::new);
        } catch (DecodeException | ClassCastException e) {
            return Optional.empty();
        }
    }
}
