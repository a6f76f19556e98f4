package io.ringrift.e2e;

/** The security context of our samples' containers. The pods have no fsGroup unless a test adds one. */
final class Hardened {
    /** A field of a container, in YAML's flow style. */
    static final String CONTAINER = "securityContext: {runAsNonRoot: true, runAsUser: 10001,"
            + " allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]},"
            + " seccompProfile: {type: RuntimeDefault}}";

    private Hardened() {}
}
