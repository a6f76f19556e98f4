package io.ringrift.operator.secrets;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.secrets.pki.GossipRing;
import java.util.Optional;

/** The annotation by which a user has the gossip key replaced: once for each text that it holds, such as a date. Pure. */
public final class GossipAnnotation {
    static final String NAME = "ringrift.io/rotate-gossip-key";

    private GossipAnnotation() {}

    public static Optional<String> request(RingRiftCluster cluster) {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations()).map(annotations -> annotations.get(NAME));
    }

    /** A pod that is there and answers has the keys that were handed out last, or has them in a moment. */
    public static GossipRing.Occasion occasion(RingRiftCluster cluster, ClusterModel model, ClusterObservation seen) {
        return new GossipRing.Occasion(
                request(cluster), seen.reports().size() == model.members().size());
    }
}
