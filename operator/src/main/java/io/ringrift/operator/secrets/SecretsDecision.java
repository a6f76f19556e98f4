package io.ringrift.operator.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.secrets.pki.ClusterTls;
import io.ringrift.operator.secrets.pki.GossipRing;
import io.ringrift.operator.secrets.pki.RandomSecrets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides on the secrets of one cluster, once. What a user has put under one of their names is used where it can be, and left alone. */
final class SecretsDecision {
    private static final int SHORTEST_TOKEN = 16;

    private final ClusterModel model;
    private final StoredSecrets stored;
    private final GossipRing.Occasion occasion;
    private final TokenHolders holders;
    private final KnownCertificates known;
    private final Instant now;
    private final SecureRandom random;

    private final Set<String> given = new HashSet<>();
    private final List<Secret> corrections = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();

    SecretsDecision(
            StoredSecrets stored,
            GossipRing.Occasion occasion,
            TokenHolders holders,
            KnownCertificates known,
            Instant now,
            SecureRandom random) {
        this.model = stored.model();
        this.stored = stored;
        this.occasion = occasion;
        this.holders = holders;
        this.known = known;
        this.now = now;
        this.random = random;
    }

    ClusterSecrets decide() {
        String token = token();
        Optional<TokenRotation> rotation = rotation(token);
        Optional<GossipRing> gossip = model.spec().security().gossipEncryption() ? gossip() : Optional.empty();
        Certificates certificates = model.spec().security().tls() ? certificates() : Certificates.NONE;
        return new ClusterSecrets(
                token,
                rotation,
                gossip,
                certificates.authority(),
                certificates.agents(),
                certificates.renewAt(),
                given,
                corrections,
                changes,
                problems,
                obstacles);
    }

    private record Certificates(Map<String, String> authority, Map<String, String> agents, Optional<Instant> renewAt) {
        static final Certificates NONE = new Certificates(Map.of(), Map.of(), Optional.empty());
    }

    private String token() {
        String name = model.credentialSecret();
        String found = stored.text(name).getOrDefault(ClusterSecrets.TOKEN, "");
        String token = found.strip();
        if (token.isEmpty()) {
            if (isInTheWay(name, ClusterSecrets.TOKEN)) {
                return "";
            }
            changes.add("Generated a credential: Secret " + name + " had no " + ClusterSecrets.TOKEN + ".");
            return RandomSecrets.token(random);
        }
        if (token.length() < SHORTEST_TOKEN) {
            problems.add("Secret " + name + ", key " + ClusterSecrets.TOKEN + ": has " + token.length()
                    + " characters, at least " + SHORTEST_TOKEN + " are needed; empty it to generate a new one");
        } else if (!TokenRing.isToken(token)) {
            problems.add("Secret " + name + ", key " + ClusterSecrets.TOKEN + ": is not a valid token; it must be "
                    + SHORTEST_TOKEN + " to 4096 visible ASCII characters without spaces");
        }
        boolean users = isGiven(name);
        if (!token.equals(found)) {
            trim(name, token, users);
        }
        return token;
    }

    private Optional<TokenRotation> rotation(String credential) {
        String name = model.tokenRingSecret();
        Optional<String> stranger = stored.stranger(name);
        if (stranger.isPresent()) {
            obstacles.add(new Obstacle("Secret", name, true, stranger.get()));
            return Optional.empty();
        }
        Optional<TokenRing> ring = TokenRing.read(
                stored.text(name).getOrDefault(TokenRing.KEY, ""),
                stored.get(name)
                        .map(secret -> secret.getMetadata().getAnnotations())
                        .orElse(Map.of()));
        Optional<TokenRotation> rotation = TokenRotation.next(ring, credential, holders, now);
        rotation.flatMap(TokenRotation::change).ifPresent(changes::add);
        return rotation;
    }

    /** A workload puts the token into a header as it finds it in its environment, and no header may hold a line break. */
    private void trim(String name, String token, boolean users) {
        if (users && !stored.isLeftToPeople(name)) {
            problems.add("Secret " + name + ", key " + ClusterSecrets.TOKEN
                    + ": has leading or trailing white space, such as a newline, which is invalid in an HTTP"
                    + " header; remove it");
            return;
        }
        changes.add("Removed the white space around " + ClusterSecrets.TOKEN + " in Secret " + name
                + ": it is invalid in an HTTP header.");
        if (users) {
            corrections.add(new SecretBuilder()
                    .withNewMetadata()
                    .withNamespace(model.namespace())
                    .withName(name)
                    .withResourceVersion(
                            stored.get(name).orElseThrow().getMetadata().getResourceVersion())
                    .endMetadata()
                    .withData(ClusterSecrets.encoded(Map.of(ClusterSecrets.TOKEN, token)))
                    .build());
        }
    }

    private Optional<GossipRing> gossip() {
        String name = model.gossipSecret();
        String keys = stored.text(name).getOrDefault(ClusterSecrets.GOSSIP_KEYS, "");
        if (keys.isBlank()) {
            if (isInTheWay(name, ClusterSecrets.GOSSIP_KEYS)) {
                return Optional.empty();
            }
            changes.add("Generated a gossip key: Secret " + name + " had none.");
            return Optional.of(GossipRing.create(now, random));
        }
        GossipRing found =
                ClusterSecrets.ring(keys, stored.get(name).orElseThrow().getMetadata(), now);
        GossipRing ring = found;
        if (isGiven(name)) {
            occasion.request()
                    .ifPresent(asked -> problems.add(
                            "Secret " + name + " was not created by the operator, so its keys are not rotated:"
                                    + " rotate them manually"));
        } else {
            GossipRing.Outcome outcome = found.next(occasion, now, random);
            outcome.change().ifPresent(changes::add);
            ring = outcome.ring();
        }
        ring.unusable()
                .forEach(line -> problems.add("Secret " + name + ", key " + ClusterSecrets.GOSSIP_KEYS + ", line "
                        + line + ": is not 32 bytes in base64; agents cannot use it, so restore the correct key"));
        return Optional.of(ring);
    }

    private Certificates certificates() {
        String authoritySecret = model.authoritySecret();
        Map<String, String> authority = stored.authority();
        boolean complete =
                authority.keySet().containsAll(Set.of(ClusterTls.AUTHORITY_CERTIFICATE, ClusterTls.AUTHORITY_KEY));
        if (!complete && isInTheWay(authoritySecret, "pair ca.crt and ca.key, or tls.crt and tls.key")) {
            return Certificates.NONE;
        }
        if (stored.hasIssuedAuthority()) {
            given.add(authoritySecret);
        }
        boolean users = isGiven(authoritySecret) || stored.hasIssuedAuthority();
        Optional<String> stranger = stored.stranger(model.tlsSecret());
        if (stranger.isPresent()) {
            obstacles.add(new Obstacle("Secret", model.tlsSecret(), true, stranger.get()));
            return new Certificates(authority, Map.of(), Optional.empty());
        }
        Map<String, String> agents = stored.text(model.tlsSecret());
        return switch (known.decide(model, authority, agents, now, random)) {
            case ClusterTls.Outcome.Ready ready
            when users && !ready.authority().equals(authority) -> {
                problems.add("Secret " + authoritySecret
                        + " was not created by the operator, so its certificate authority is not renewed: two"
                        + " thirds of its lifetime have passed; store a newer certificate for the same key");
                yield new Certificates(authority, agents, Optional.empty());
            }
            case ClusterTls.Outcome.Ready ready -> {
                changes.addAll(ready.changes());
                yield new Certificates(ready.authority(), ready.agents(), Optional.of(ready.renewAt()));
            }
            case ClusterTls.Outcome.Blocked blocked -> {
                problems.add(blocked.problem());
                yield Certificates.NONE;
            }
        };
    }

    /** Whether somebody else's Secret has the name and not what the cluster needs of it. */
    private boolean isInTheWay(String name, String key) {
        Optional<String> stranger = stored.stranger(name);
        stranger.ifPresent(
                whose -> obstacles.add(new Obstacle("Secret", name, true, whose + " and has no key " + key)));
        return stranger.isPresent();
    }

    private boolean isGiven(String name) {
        boolean users = stored.stranger(name).isPresent();
        if (users) {
            given.add(name);
        }
        return users;
    }
}
