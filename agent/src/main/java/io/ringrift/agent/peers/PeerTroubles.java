package io.ringrift.agent.peers;

import io.ringrift.agent.membership.Address;
import java.lang.System.Logger.Level;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Says once why a peer cannot be talked to, where waiting will not help: its name is not known, or whoever answers at its address
 * refuses (another credential, another cluster) or is not trusted (its certificate). Silence is no such trouble: membership tells who is silent. On the loop's thread only.
 */
public final class PeerTroubles {
    private static final int MOST = 1024;
    private static final String UNKNOWN = "cannot be resolved to an address";
    private static final String DISTRUST = "certificate";

    /** A pod has no name until it has an address, and resolvers remember a missing name for 30 s. */
    private static final Duration NAME_GRACE = Duration.ofMinutes(1);

    private record Trouble(String kind, Duration since, boolean logged) {}

    private final System.Logger log;
    private final Supplier<Duration> clock;
    private final Map<String, Trouble> troubles = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Trouble> eldest) {
            return size() > MOST;
        }
    };

    public PeerTroubles(System.Logger log, Supplier<Duration> clock) {
        this.log = log;
        this.clock = clock;
    }

    /** @param failure what came instead of an answer; empty: an answer came */
    public void note(Address address, Optional<Throwable> failure) {
        if (failure.isEmpty()) {
            clear(address.toString());
            return;
        }
        switch (failure.get()) {
            case PeerRefusal refusal
            when !refusal.passes() ->
                tell(address.toString(), "rejects this agent's messages: " + refusal.getMessage());
            case PeerTransport.NotSent unsent
            when unsent.isDistrust() -> tell(address.toString(), DISTRUST, "is not trusted: " + unsent.getMessage());
            case PeerTransport.NotSent unsent
            when unsent.isUnresolved() -> tell(address.toString(), UNKNOWN, UNKNOWN + ": " + unsent.getMessage());
            case UnknownHostException unknown -> tell(address.toString(), UNKNOWN);
            default -> {
                // The name was resolved, so a later failure to resolve it gets the whole grace.
                troubles.computeIfPresent(address.toString(), (where, known) -> known.logged() ? known : null);
                log.log(Level.DEBUG, "[Peers] {0}: {1}", address, failure.get());
            }
        }
    }

    /** A name was looked up. */
    public void looked(String host, boolean found) {
        if (found) {
            clear(host);
        } else {
            tell(host, UNKNOWN);
        }
    }

    private void tell(String where, String sentence) {
        tell(where, sentence, sentence);
    }

    /** @param trouble what stays the same while the sentence changes, for example with the time */
    private void tell(String where, String trouble, String sentence) {
        Duration now = clock.get();
        Trouble known = troubles.compute(
                where,
                (key, last) -> last != null && last.kind().equals(trouble) ? last : new Trouble(trouble, now, false));
        boolean due = !trouble.equals(UNKNOWN) || now.minus(known.since()).compareTo(NAME_GRACE) >= 0;
        if (due && !known.logged()) {
            troubles.put(where, new Trouble(trouble, known.since(), true));
            log.log(Level.WARNING, "[Peers] {0} {1}", where, sentence);
        }
    }

    private void clear(String where) {
        Trouble ended = troubles.remove(where);
        if (ended != null && ended.logged()) {
            log.log(Level.INFO, "[Peers] {0} is reachable again", where);
        }
    }
}
