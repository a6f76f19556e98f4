package io.ringrift.agent.peers;

import io.ringrift.agent.membership.Address;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Chooses the path of a transport's requests. */
public interface PeerRouter {
    /** @param nodeId who should be at the address, if the sender says so */
    record Call(Address to, Optional<String> nodeId, PeerTransport.Ask ask, Duration timeout) {}

    /** @param direct sends the request straight to its address */
    Future<PeerTransport.Answer> exchange(Call call, Supplier<Future<PeerTransport.Answer>> direct);

    /** Returns the call as it must be sent now, without watching for its answer. */
    Call redirect(Call call);
}
