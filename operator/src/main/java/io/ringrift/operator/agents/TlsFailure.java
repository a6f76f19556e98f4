package io.ringrift.operator.agents;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.ringrift.operator.observation.AgentReply.Silent;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Says why a TLS handshake failed. Vert.x has one message for all failures, and the reason is among its causes. */
final class TlsFailure {
    private static final int MOST_CAUSES = 16;

    private TlsFailure() {}

    static String describe(SSLException failure) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .toList();
        return has(causes, SslHandshakeTimeoutException.class)
                ? Silent.HANDSHAKE_TIMED_OUT
                : "TLS failed: " + reason(causes);
    }

    private static String reason(List<Throwable> causes) {
        if (has(causes, CertificateExpiredException.class)) {
            return "its certificate has expired, by the operator's clock";
        }
        if (has(causes, CertificateNotYetValidException.class)) {
            return "its certificate is not valid yet, by the operator's clock";
        }
        if (has(causes, CertificateException.class)) {
            return "its certificate is not from this cluster's CA";
        }
        if (has(causes, NotSslRecordException.class)) {
            return "it answers without TLS";
        }
        Throwable root = causes.getLast();
        return root instanceof IOException && !(root instanceof SSLException)
                ? "it closed the connection during the handshake, as a very slow agent does"
                : String.valueOf(root.getMessage());
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> kind) {
        return causes.stream().anyMatch(kind::isInstance);
    }
}
