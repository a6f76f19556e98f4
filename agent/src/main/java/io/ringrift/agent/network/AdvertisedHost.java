package io.ringrift.agent.network;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.keys.HostForm;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Under which host others reach this node: what is configured, else the address it binds to, else the one that it sends from to its peers,
 * else the first of this machine's addresses that is not loopback (IPv4 first), else loopback.
 *
 * @param how it was found, in a sentence for the log; empty where the configuration says it
 * @param certain false: the machine has others, and nothing speaks for this one
 */
public record AdvertisedHost(String host, Optional<String> how, boolean certain) {
    private static final String SETS_ANOTHER = " RINGRIFT_ADVERTISE_HOST sets another.";

    /** Looks it up once, for two seconds at most; an address that appears later needs a restart, as a configured one does. */
    public static AdvertisedHost of(AgentConfig config) {
        AgentConfig.Network network = config.network();
        return network.advertiseHost()
                .or(() -> network.bindsAll() ? Optional.empty() : Optional.of(network.bindAddress()))
                .map(host -> new AdvertisedHost(host, Optional.empty(), true))
                .or(() -> RouteToPeers.source(config.peers(), network.httpPort())
                        .map(HostForm::text)
                        .map(host -> found(host, "the source address of the route to its peers.", true)))
                .orElseGet(() -> guessed(
                        OwnAddresses.reachable().stream().map(HostForm::text).toList()));
    }

    /** The configuration with this host filled in. */
    public AgentConfig in(AgentConfig config) {
        AgentConfig.Network network = config.network();
        return new AgentConfig(
                config.generation(),
                config.nodeId(),
                config.pool(),
                config.clusterName(),
                config.peers(),
                new AgentConfig.Network(
                        network.bindAddress(),
                        Optional.of(host),
                        network.httpPort(),
                        network.swimPort(),
                        network.raftPort()),
                config.membershipMode(),
                config.swim(),
                config.http(),
                config.consensusMode(),
                config.bully(),
                config.raft(),
                config.dataDir(),
                config.keep(),
                config.output(),
                config.security(),
                config.logging(),
                config.leaderFollowsPrograms());
    }

    private static AdvertisedHost guessed(List<String> own) {
        return switch (own.size()) {
            case 0 -> found("127.0.0.1", "this machine has no other address.", true);
            case 1 -> found(own.getFirst(), "this machine's only address.", true);
            default ->
                found(
                        own.getFirst(),
                        "the first of this machine's addresses (" + shortened(own)
                                + "), because no route to a peer selects one.",
                        false);
        };
    }

    private static AdvertisedHost found(String host, String why, boolean certain) {
        return new AdvertisedHost(
                host, Optional.of("This node advertises the address " + host + ", " + why + SETS_ANOTHER), certain);
    }

    private static String shortened(List<String> all) {
        int most = 4;
        return String.join(
                ", ",
                Stream.concat(all.stream().limit(most), all.size() > most ? Stream.of("...") : Stream.of())
                        .toList());
    }
}
