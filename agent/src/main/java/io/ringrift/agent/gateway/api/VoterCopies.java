package io.ringrift.agent.gateway.api;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;

/** Reads from one voter's own copy of the state. On the REST server's event loop only. */
@FunctionalInterface
public interface VoterCopies {
    /** Returns the encoded answer, and fails if that voter gives none. */
    Future<byte[]> askStaleAt(Address voter, StateRequest request);
}
