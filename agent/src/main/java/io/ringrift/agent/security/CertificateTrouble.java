package io.ringrift.agent.security;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Says why a certificate was refused, in words that begin with what is wrong with it; where that is its time, with this machine's clock beside it. */
public final class CertificateTrouble {
    /** More causes than any library chains. */
    private static final int DEEPEST = 16;

    /** Java writes "alert: unknown_ca", and BoringSSL "TLSV1_ALERT_UNKNOWN_CA". */
    private static final Pattern ALERT = Pattern.compile("alert(?:: |_)((?:bad_)?certificate\\w*|unknown_ca)");

    private CertificateTrouble() {}

    /**
     * Why this side refused the other one's certificate.
     *
     * @param failure of a connection
     * @param now what this machine's clock says
     * @return empty where it was no certificate that failed
     */
    public static Optional<String> of(Throwable failure, Instant now) {
        return causes(failure)
                .flatMap(cause -> outOfTime(cause, now).stream())
                .findFirst()
                .or(() -> causes(failure)
                        .filter(CertificateException.class::isInstance)
                        .findFirst()
                        .map(cause -> "its certificate is refused: " + cause.getMessage()));
    }

    /** That the other side refused this one's certificate, of which it tells no more than that; empty where it was no such refusal. */
    public static Optional<String> ofPeer(Throwable failure) {
        return causes(failure)
                .filter(SSLException.class::isInstance)
                .map(cause -> ALERT.matcher(String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT)))
                .filter(Matcher::find)
                .findFirst()
                .map(alert -> "it refuses this node's certificate (" + alert.group(1)
                        + "); see its log, and check its clock");
    }

    /** That a certificate does not count now, by this machine's clock. */
    static String outOfTime(X509Certificate certificate, Instant now) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        String times = "its certificate is valid from " + from + " to " + to + ", and this machine's clock says "
                + now.truncatedTo(ChronoUnit.SECONDS) + ": ";
        return times
                + (now.isBefore(from)
                        ? "this clock is behind, or the issuer's clock was ahead"
                        : "it was not renewed, or this clock is ahead");
    }

    private static Optional<String> outOfTime(Throwable cause, Instant now) {
        return cause instanceof CertPathValidatorException invalid
                        && (invalid.getReason() == BasicReason.NOT_YET_VALID
                                || invalid.getReason() == BasicReason.EXPIRED)
                        && invalid.getCertPath() != null
                        && invalid.getIndex() >= 0
                        && invalid.getCertPath().getCertificates().get(invalid.getIndex())
                                instanceof X509Certificate certificate
                ? Optional.of(outOfTime(certificate, now))
                : Optional.empty();
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(DEEPEST);
    }
}
