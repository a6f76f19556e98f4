package io.ringrift.agent.security;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/** Java computes a table when the curve P-256 is first used, which every TLS handshake does. That is a tenth of an agent's start, and can overlap the rest. */
public final class CurveWarmUp {
    private CurveWarmUp() {}

    /** Returns at once; the work has a thread of its own. */
    public static void start() {
        Thread.ofPlatform().daemon().name("ringrift-tls-warm-up").start(CurveWarmUp::run);
    }

    private static void run() {
        try {
            KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
            keys.initialize(new ECGenParameterSpec("secp256r1"));
            keys.generateKeyPair();
        } catch (GeneralSecurityException missing) {
            System.getLogger(CurveWarmUp.class.getName())
                    .log(System.Logger.Level.DEBUG, "[TLS] This Java has no curve P-256: {0}", missing.toString());
        }
    }
}
