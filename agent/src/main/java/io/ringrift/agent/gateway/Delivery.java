package io.ringrift.agent.gateway;

import io.ringrift.agent.state.forward.StateBatch.How;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Promise;
import java.time.Duration;

/** One request on its way to the leader, which may take more than one attempt. On one event loop only. */
final class Delivery {
    final How how;
    final StateRequest request;
    final byte[] encoded;
    final Lanes.Kind lane;
    final Duration latest;
    final Promise<byte[]> answer = Promise.promise();
    /** An attempt may have been applied: the request must not be called "not applied" any more. */
    boolean uncertain;

    /**
     * @param isCalled whether the leader has told a waiting request to ask now
     * @param latest when trying again ends, whatever the reason
     */
    Delivery(How how, boolean isCalled, StateRequest request, Duration latest) {
        this.how = how;
        this.request = request;
        this.encoded = request.encode();
        this.lane = Lanes.Kind.of(isCalled, request.command(), encoded.length);
        this.latest = latest;
    }
}
