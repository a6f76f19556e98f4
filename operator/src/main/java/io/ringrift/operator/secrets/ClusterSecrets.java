package io.ringrift.operator.secrets;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.secrets.pki.ClusterTls;
import io.ringrift.operator.secrets.pki.GossipRing;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The secrets of one cluster: what is stored and good is kept, what is missing is made. Deciding again on what was made
 * changes nothing.
 *
 * @param token the bearer token of the agents' REST API; empty where a Secret without one is in the way
 * @param rotation the ring of tokens that hold; empty while there is no valid token, or its name is taken
 * @param gossip the keyring; empty when gossip is not sealed
 * @param authority text of the Secret with the certificate authority; empty without TLS or when it is to be left alone
 * @param agents text of the Secret with the agents' certificate; empty likewise
 * @param renewAt when certificates are due; empty without TLS
 * @param given names of the Secrets that a user has put there: they are read, not applied
 * @param corrections small changes of Secrets that a user has put there, without which nobody could use them; secret
 * @param changes what was made or replaced and why, a sentence each; holds no secret
 * @param problems what is wrong with stored secrets and was left as it is, a sentence each; holds no secret
 * @param obstacles Secrets of somebody else under the cluster's names that it cannot use
 */
public record ClusterSecrets(
        String token,
        Optional<TokenRotation> rotation,
        Optional<GossipRing> gossip,
        Map<String, String> authority,
        Map<String, String> agents,
        Optional<Instant> renewAt,
        Set<String> given,
        List<Secret> corrections,
        List<String> changes,
        List<String> problems,
        List<Obstacle> obstacles) {

    /** Key of the credential's Secret. */
    public static final String TOKEN = "token";

    /** Key of the gossip keyring's Secret. */
    public static final String GOSSIP_KEYS = "keys";

    /** Annotations of the gossip keys' Secret: where their rotation is. */
    private static final String STEP = Labels.PREFIX + "gossip-step";

    private static final String SINCE = Labels.PREFIX + "gossip-since";
    private static final String FULFILLED = Labels.PREFIX + "gossip-fulfilled";

    public ClusterSecrets {
        authority = Map.copyOf(authority);
        agents = Map.copyOf(agents);
        given = Set.copyOf(given);
        corrections = List.copyOf(corrections);
        changes = List.copyOf(changes);
        problems = List.copyOf(problems);
        obstacles = List.copyOf(obstacles);
    }

    /**
     * Decides on all secrets of a cluster.
     *
     * @param stored the cluster's Secrets that exist, by name: {@link ClusterModel#credentialSecret()},
     *     {@link ClusterModel#tokenRingSecret()},
     *     {@link ClusterModel#gossipSecret()}, {@link ClusterModel#authoritySecret()}, {@link ClusterModel#tlsSecret()}
     * @param occasion for another gossip key
     * @param holders for the next step of a rotation of the credential
     * @param known decides on certificates
     * @param now wall-clock time, for certificates and the age of keys
     */
    public static ClusterSecrets decide(
            ClusterModel model,
            Map<String, Secret> stored,
            GossipRing.Occasion occasion,
            TokenHolders holders,
            KnownCertificates known,
            Instant now,
            SecureRandom random) {
        return new SecretsDecision(new StoredSecrets(model, stored), occasion, holders, known, now, random).decide();
    }

    /** The token that every agent accepts. During a rotation the credential itself may be too new for some. */
    public String tokenToSend() {
        return rotation.map(known -> known.ring().first()).orElse(token);
    }

    /** PEM of the authority that the agents' certificates chain to; empty without TLS or where it is to be left alone. */
    public Optional<String> authorityCertificate() {
        return Optional.ofNullable(agents.get(ClusterTls.AUTHORITY_CERTIFICATE))
                .or(() -> Optional.ofNullable(authority.get(ClusterTls.AUTHORITY_CERTIFICATE)));
    }

    /** The Secrets to apply. */
    public List<HasMetadata> secrets(ClusterModel model) {
        var secrets = new ArrayList<HasMetadata>();
        if (!token.isEmpty()) {
            secrets.add(secret(model, model.credentialSecret(), "Opaque", Map.of(TOKEN, token)));
        }
        rotation.ifPresent(known -> secrets.add(tokenRing(model, known.ring())));
        gossip.ifPresent(ring -> secrets.add(gossip(model, ring)));
        if (!authority.isEmpty()) {
            secrets.add(secret(model, model.authoritySecret(), "Opaque", authority));
        }
        if (!agents.isEmpty()) {
            secrets.add(secret(model, model.tlsSecret(), "kubernetes.io/tls", agents));
        }
        secrets.removeIf(secret -> given.contains(secret.getMetadata().getName()));
        return secrets;
    }

    /** Says what happened and nothing of what is secret. */
    @Override
    public String toString() {
        return "ClusterSecrets[renewAt=" + renewAt + ", changes=" + changes + ", problems=" + problems + ", obstacles="
                + obstacles + "]";
    }

    /** Where its annotations are gone, or are not ours, no rotation is under way and the key is as old as it can be told. */
    static GossipRing ring(String keys, ObjectMeta metadata, Instant now) {
        Map<String, String> annotations =
                metadata == null || metadata.getAnnotations() == null ? Map.of() : metadata.getAnnotations();
        Optional<Instant> since = instant(annotations.get(SINCE));
        GossipRing.Step step = Arrays.stream(GossipRing.Step.values())
                .filter(known -> known.name().equals(annotations.get(STEP)) && since.isPresent())
                .findFirst()
                .orElse(GossipRing.Step.REST);
        return new GossipRing(keys, step, since.orElse(now), Optional.ofNullable(annotations.get(FULFILLED)));
    }

    private static Optional<Instant> instant(String text) {
        try {
            return Optional.ofNullable(text).map(Instant::parse);
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static Secret tokenRing(ClusterModel model, TokenRing ring) {
        return new SecretBuilder(secret(model, model.tokenRingSecret(), "Opaque", ring.data()))
                .editMetadata()
                .addToAnnotations(ring.annotations())
                .endMetadata()
                .build();
    }

    private static Secret gossip(ClusterModel model, GossipRing ring) {
        var annotations = new TreeMap<String, String>();
        annotations.put(STEP, ring.step().name());
        annotations.put(SINCE, ring.since().toString());
        ring.fulfilled().ifPresent(request -> annotations.put(FULFILLED, request));
        return new SecretBuilder(secret(model, model.gossipSecret(), "Opaque", Map.of(GOSSIP_KEYS, ring.text())))
                .editMetadata()
                .addToAnnotations(annotations)
                .endMetadata()
                .build();
    }

    private static Secret secret(ClusterModel model, String name, String type, Map<String, String> text) {
        return new SecretBuilder()
                .withMetadata(model.metadata(name))
                .withType(type)
                .withData(encoded(text))
                .build();
    }

    static Map<String, String> encoded(Map<String, String> text) {
        var data = new TreeMap<String, String>();
        text.forEach((key, value) ->
                data.put(key, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
        return data;
    }
}
