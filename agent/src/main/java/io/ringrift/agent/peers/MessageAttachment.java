package io.ringrift.agent.peers;

import io.vertx.core.json.JsonObject;
import java.time.Duration;

/** Something that travels with every message between agents, and that the cores do not read. */
public interface MessageAttachment {
    /** Adds this member's part to an encoded message, and returns that message. */
    JsonObject addTo(JsonObject message);

    /** Notes the sender's part, or that it has none. */
    void readFrom(String sender, JsonObject message, Duration now);
}
