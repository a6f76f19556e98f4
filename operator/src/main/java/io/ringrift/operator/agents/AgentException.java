package io.ringrift.operator.agents;

import io.ringrift.operator.observation.AgentReply.Silent;
import io.vertx.core.http.HttpClosedException;
import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Why an agent did not do what it was asked. The message is a phrase that goes into logs and into statuses: it holds nothing of what was sent, which may
 * be a credential, and is free of ports, addresses and times, so that the same trouble reads the same each time.
 */
public final class AgentException extends Exception {
    private static final long serialVersionUID = 1;

    AgentException(String phrase) {
        super(phrase, null, false, false);
    }

    /** Of exceptions of others the kind is told and not the message: one about a header that cannot be sent quotes it. */
    static AgentException of(Throwable cause) {
        return switch (cause) {
            case AgentException known -> known;
            case ConnectException refused -> new AgentException("nothing listens at its address");
            case TimeoutException late -> late();
            // Nothing was sent yet.
            case SSLException tls -> new AgentException(TlsFailure.describe(tls));
            case HttpClosedException closed -> new AgentException("it closed the connection");
            case IOException broken when !isTimeout(broken) -> new AgentException("the connection was lost");
            default ->
                isTimeout(cause)
                        ? late()
                        : new AgentException(
                                "the request failed (" + cause.getClass().getSimpleName() + ")");
        };
    }

    static AgentException late() {
        return new AgentException(Silent.ANSWER_TIMED_OUT);
    }

    private static boolean isTimeout(Throwable cause) {
        return cause.getClass().getSimpleName().contains("Timeout");
    }
}
