package io.ringrift.agent.handover;

import java.util.Optional;

/**
 * A request by which a client says that its task is alive.
 *
 * @param failing its function keeps failing, and is pausing now
 * @param connection is equal for all requests whose client is gone when that connection closes
 */
public record Renewal(String task, Optional<String> name, boolean failing, Object connection) {}
