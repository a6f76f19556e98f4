package io.ringrift.agent.relay;

import java.util.Optional;
import java.util.regex.Pattern;

/** The requests that may be relayed. SWIM has its own relays, and a relayed request is never relayed again. */
public enum RequestKind {
    /** Only its sender repeats it after a change of path, because it must know that the first attempt may have applied. */
    STATE("/cluster/state"),
    LONG_POLL("/cluster/waits"),
    REPEATABLE("/cluster/(messages|output|handover|offer)"),
    /** These are sent with GET. */
    READ("/health/live|/leader|/raft/status"),
    /** Its answer may be a whole backup. */
    DOWNLOAD("/cluster/raft");

    private final Pattern uris;

    RequestKind(String paths) {
        uris = Pattern.compile("(" + paths + ")(\\?\\w+=\\w+)?");
    }

    public static Optional<RequestKind> of(String uri) {
        for (RequestKind kind : values()) {
            if (kind.uris.matcher(uri).matches()) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }
}
