package io.ringrift.agent.config.parser;

import io.ringrift.agent.config.AgentConfig.Peer;
import io.ringrift.agent.config.Printable;
import io.ringrift.agent.config.Problem;
import io.ringrift.agent.config.keys.Key;
import io.ringrift.agent.config.keys.Keys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks what keys say of the other nodes: peers against each other, voters against peers. */
final class Nodes {
    private final Settings settings;
    private final Fixed fixed;
    private final Findings findings;

    Nodes(Settings settings, Fixed fixed, Findings findings) {
        this.settings = settings;
        this.fixed = fixed;
        this.findings = findings;
    }

    /** The peers without this node, which may be listed so that every node can have the same list. */
    List<Peer> peers() {
        List<Peer> peers = settings.get(Keys.PEERS).orElse(List.of()).stream()
                .filter(peer -> !isSelf(peer))
                .toList();
        checkAddresses(peers);
        return peers;
    }

    /** The others would count a pool member that their lists name, though it never votes. */
    void checkPoolMember() {
        if (fixed.pool().isEmpty()) {
            return;
        }
        String because = "%s=%s".formatted(Keys.POOL.name(), fixed.pool().get());
        List<Peer> peers = settings.get(Keys.PEERS).orElse(List.of());
        if (peers.isEmpty() && settings.usable(Keys.PEERS)) {
            wrong(Keys.PEERS, "is not set, and %s needs the members to join".formatted(because));
        }
        String namesSelf = "names this node, %s, which never votes because of %s; remove one of the two"
                .formatted(fixed.nodeId(), because);
        if (peers.stream().anyMatch(this::isSelf)) {
            wrong(Keys.PEERS, namesSelf);
        }
        if (settings.get(Keys.RAFT_VOTERS).orElse(List.of()).contains(fixed.nodeId())) {
            wrong(Keys.RAFT_VOTERS, namesSelf);
        }
    }

    private boolean isSelf(Peer peer) {
        return peer instanceof Peer.Named named && named.nodeId().equals(fixed.nodeId());
    }

    private void checkAddresses(List<Peer> peers) {
        Map<String, String> nodes = new HashMap<>();
        for (Peer peer : peers) {
            if (peer instanceof Peer.Named named) {
                String address = named.host() + " port "
                        + named.port().orElse(fixed.network().httpPort());
                String other = nodes.putIfAbsent(address, named.nodeId());
                if (other != null) {
                    wrong(Keys.PEERS, "%s and %s have the same address, %s".formatted(other, named.nodeId(), address));
                }
            }
        }
    }

    /** The voters; none where the key is not set. */
    List<String> voters(List<Peer> peers, boolean raftEnabled) {
        List<String> voters = settings.get(Keys.RAFT_VOTERS).orElse(List.of());
        if (!settings.usable(Keys.RAFT_VOTERS)) {
            return voters;
        }
        if (voters.isEmpty()) {
            if (raftEnabled) {
                findings.add(new Problem(
                        Keys.RAFT_VOTERS.name(),
                        "",
                        "is not set, and %s needs it".formatted(whatNeedsVoters()),
                        Keys.RAFT_VOTERS.type().allowed()));
            }
            return voters;
        }
        if (voters.size() % 2 == 0 || voters.size() == 1) {
            findings.warn("%s=%s: %d voter%s; an odd number, 3 or 5, is advised"
                    .formatted(
                            settings.name(Keys.RAFT_VOTERS),
                            settings.printable(Keys.RAFT_VOTERS).orElse(""),
                            voters.size(),
                            voters.size() == 1 ? "" : "s"));
        }
        checkKnown(voters, peers);
        return voters;
    }

    private String whatNeedsVoters() {
        return settings.isSet(Keys.RAFT_ENABLED)
                ? settings.name(Keys.RAFT_ENABLED) + "="
                        + settings.printable(Keys.RAFT_ENABLED).orElse("")
                : Keys.CONSENSUS_MODE.name() + "="
                        + settings.value(Keys.CONSENSUS_MODE).token();
    }

    private void checkKnown(List<String> voters, List<Peer> peers) {
        Set<String> known = new HashSet<>();
        known.add(fixed.nodeId());
        boolean everyIdIsKnown = true;
        for (Peer peer : peers) {
            switch (peer) {
                case Peer.Named named -> known.add(named.nodeId());
                case Peer.Discovered _ -> everyIdIsKnown = false;
            }
        }
        List<String> strangers =
                voters.stream().filter(voter -> !known.contains(voter)).toList();
        // DNS may yet find the others. If it does not, Raft's status names the voters that it waits for.
        if (strangers.isEmpty() || !everyIdIsKnown || !settings.usable(Keys.PEERS, Keys.NODE_ID)) {
            return;
        }
        String wrong = "%s: neither a node of %s nor this node (%s)"
                .formatted(Printable.of(String.join(", ", strangers)), Keys.PEERS.name(), fixed.nodeId());
        wrong(Keys.RAFT_VOTERS, wrong);
    }

    private void wrong(Key<?> key, String wrong) {
        findings.add(new Problem(
                settings.name(key),
                settings.printable(key).orElse(""),
                wrong,
                key.type().allowed()));
    }
}
