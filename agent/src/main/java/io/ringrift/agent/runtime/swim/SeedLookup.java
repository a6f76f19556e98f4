package io.ringrift.agent.runtime.swim;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.membership.swim.Endpoint;
import io.ringrift.agent.network.NameLookup;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;

/** Turns hosts into literal addresses; name servers are asked off the event loops, and not at all for what is an address already. */
final class SeedLookup {
    private final NameLookup lookup;

    SeedLookup(Vertx vertx) {
        lookup = new NameLookup(vertx);
    }

    /** The endpoints behind the addresses; a name that is not known has none. Completed on the caller's context. */
    Future<List<Endpoint>> resolve(Collection<Address> addresses) {
        List<Future<List<Endpoint>>> each =
                addresses.stream().map(this::endpoints).toList();
        return Future.all(each)
                .map(done -> each.stream()
                        .flatMap(found -> found.result().stream())
                        .distinct()
                        .toList());
    }

    private Future<List<Endpoint>> endpoints(Address address) {
        return lookup.addresses(address.host())
                .map(all -> all.stream()
                        .map(found -> Endpoint.of(found, address.port()))
                        .toList())
                // Membership over HTTP says which peer has no address; here it is no seed until it has one.
                .otherwise(List.of());
    }
}
