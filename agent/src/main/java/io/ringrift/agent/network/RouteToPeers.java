package io.ringrift.agent.network;

import io.ringrift.agent.config.AgentConfig.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Asks the kernel's routes from which of this machine's addresses peers are reached. Sends nothing. */
final class RouteToPeers {
    /** The route to more of them says nothing new. */
    private static final int MOST_ASKED = 64;

    private static final Duration NAME_SERVERS = Duration.ofSeconds(2);

    private RouteToPeers() {}

    /**
     * The address from which most peers are reached; empty where none is, or all are on this machine. Names are looked up only where no peer is
     * given by its address; blocks for two seconds at most then.
     *
     * @param defaultPort where a peer has none of its own
     */
    static Optional<InetAddress> source(List<Peer> peers, int defaultPort) {
        List<String> hosts = peers.stream().map(Peer::host).distinct().toList();
        return most(hosts.stream().flatMap(host -> NameLookup.literal(host).stream()), defaultPort)
                .or(() -> most(lookedUp(hosts).stream(), defaultPort));
    }

    private static Optional<InetAddress> most(Stream<InetAddress> peers, int port) {
        Map<InetAddress, Integer> sources = new LinkedHashMap<>();
        peers.limit(MOST_ASKED)
                .flatMap(peer -> source(peer, port).stream())
                .forEach(source -> sources.merge(source, 1, Integer::sum));
        // Of several that are equal the first, where max would take the last.
        return sources.entrySet().stream()
                .min(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey);
    }

    /** A datagram socket that is connected has the local address that the route gives it, and has sent nothing yet. */
    private static Optional<InetAddress> source(InetAddress peer, int port) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(peer, port));
            InetAddress source = ((InetSocketAddress) channel.getLocalAddress()).getAddress();
            return Optional.of(source).filter(OwnAddresses::isReachable);
        } catch (IOException | RuntimeException noRoute) {
            return Optional.empty();
        }
    }

    private static Collection<InetAddress> lookedUp(List<String> names) {
        Collection<InetAddress> found = new ConcurrentLinkedQueue<>();
        Thread asking = Thread.ofPlatform()
                .daemon()
                .name("ringrift-route")
                .start(() -> names.stream()
                        .limit(MOST_ASKED)
                        .map(RouteToPeers::resolve)
                        .forEach(found::addAll));
        try {
            asking.join(NAME_SERVERS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
        return found;
    }

    private static List<InetAddress> resolve(String name) {
        try {
            return Arrays.asList(InetAddress.getAllByName(name));
        } catch (UnknownHostException notYet) {
            return List.of();
        }
    }
}
