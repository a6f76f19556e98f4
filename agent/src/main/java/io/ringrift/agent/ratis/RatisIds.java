package io.ringrift.agent.ratis;

import io.ringrift.agent.raft.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts between our ids of peers and those of Ratis. */
final class RatisIds {
    private RatisIds() {}

    static RaftPeerId id(PeerId peer) {
        return RaftPeerId.valueOf(peer.toString());
    }

    private static RaftPeer.Builder peer(PeerId peer) {
        return RaftPeer.newBuilder().setId(id(peer)).setAddress(peer.toString());
    }

    static List<RaftPeer> peers(List<PeerId> peers) {
        return peers.stream().map(id -> peer(id).build()).toList();
    }

    static Optional<PeerId> peerId(RaftPeerId id) {
        return PeerId.parse(id.toString());
    }

    static List<PeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream()
                .flatMap(peer -> peerId(peer.getId()).stream())
                .sorted()
                .toList();
    }
}
