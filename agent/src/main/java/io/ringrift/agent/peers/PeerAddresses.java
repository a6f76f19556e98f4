package io.ringrift.agent.peers;

import io.ringrift.agent.network.NameLookup;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Where to connect for a peer's name. It keeps its address while the peer answers there, so that silent name servers cut nobody off. Thread-safe. */
final class PeerAddresses {
    /** Twice what a configuration can name; beyond that they are looked up anew. */
    private static final int MOST = 2_048;

    /** A name may have moved although somebody still answers at its former address. */
    private static final long FRESH_NANOS = 2_000_000_000L;

    private final NameLookup lookup;
    private final Map<String, Found> names = new ConcurrentHashMap<>();

    private record Found(InetAddress address, long askedNanos) {}

    PeerAddresses(NameLookup lookup) {
        this.lookup = lookup;
    }

    /** Completes as {@link NameLookup#addresses} does. */
    Future<InetAddress> of(String name) {
        Found known = names.get(name);
        if (known == null) {
            return lookUp(name);
        }
        long now = System.nanoTime();
        if (now - known.askedNanos() > FRESH_NANOS && names.replace(name, known, new Found(known.address(), now))) {
            lookUp(name);
        }
        return Future.succeededFuture(known.address());
    }

    /** The next request waits for the name servers. */
    void unanswered(String name) {
        names.remove(name);
    }

    private Future<InetAddress> lookUp(String name) {
        return lookup.addresses(name).map(List::getFirst).andThen((address, failure) -> {
            if (failure == null) {
                if (names.size() >= MOST) {
                    names.clear();
                }
                names.put(name, new Found(address, System.nanoTime()));
            }
        });
    }
}
