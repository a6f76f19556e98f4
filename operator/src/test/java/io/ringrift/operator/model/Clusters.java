package io.ringrift.operator.model;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.secrets.ClusterSecrets;
import io.ringrift.operator.secrets.TokenRing;
import io.ringrift.operator.secrets.TokenRotation;
import io.ringrift.operator.secrets.pki.GossipRing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Resources to try things on. */
public final class Clusters {

    public static final Path SAMPLES = Path.of("..", "samples");
    public static final String IMAGE = "ringrift/agent:0.1.0";

    private static final ObjectMapper YAML =
            new ObjectMapper(new YAMLFactory()).enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static final GossipRing GOSSIP =
            new GossipRing("a gossip key\n", GossipRing.Step.REST, Instant.EPOCH, Optional.empty());

    private Clusters() {}

    /** A cluster named demo in namespace games with that YAML as its spec; nothing but {@code stage: 0} where blank. */
    public static RingRiftCluster cluster(String spec) {
        var cluster = new RingRiftCluster();
        cluster.getMetadata().setName("demo");
        cluster.getMetadata().setNamespace("games");
        cluster.getMetadata().setUid("5f5d6e3a-0000-4000-8000-000000000001");
        cluster.setSpec(read(spec.isBlank() ? "stage: 0" : spec, RingRiftClusterSpec.class));
        return cluster;
    }

    public static ClusterModel model(String spec) {
        return ClusterModel.of(cluster(spec), IMAGE);
    }

    public static RingRiftCluster sample(Path file) {
        try {
            RingRiftCluster cluster = read(Files.readString(file), RingRiftCluster.class);
            cluster.getMetadata().setNamespace("games");
            cluster.getMetadata().setUid("5f5d6e3a-0000-4000-8000-000000000001");
            return cluster;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Everybody who elects at that stage is well. */
    public static Electorate electorate(ClusterModel model, int stage) {
        boolean everybody = model.spec().modesAt(stage).consensus() == ConsensusMode.BULLY;
        return new Electorate(
                model.electors(stage),
                Set.of(),
                Set.of(),
                model.electors(stage).stream().map(List::of).toList(),
                true,
                everybody,
                !everybody && model.spec().storage() == null);
    }

    /** Secrets that are none, the same in every run. */
    public static ClusterSecrets secrets(ClusterModel model) {
        boolean tls = model.spec().security().tls();
        return new ClusterSecrets(
                "0123456789abcdef",
                Optional.of(TokenRotation.atRest(new TokenRing(List.of("0123456789abcdef"), 1, Optional.empty()))),
                model.spec().security().gossipEncryption() ? Optional.of(GOSSIP) : Optional.empty(),
                tls ? Map.of("ca.crt", "a certificate", "ca.key", "a key") : Map.of(),
                tls ? Map.of("tls.crt", "a certificate", "tls.key", "a key", "ca.crt", "an authority") : Map.of(),
                Optional.empty(),
                Set.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    private static <T> T read(String yaml, Class<T> type) {
        try {
            return YAML.readValue(yaml, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
