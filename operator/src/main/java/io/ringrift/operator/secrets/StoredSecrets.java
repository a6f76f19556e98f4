package io.ringrift.operator.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Ownership;
import io.ringrift.operator.secrets.pki.ClusterTls;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The Secrets that stand under a cluster's names, told apart by whose they are: a user may have put one there for the cluster
 * to use, or for something else. Neither is ever taken over.
 *
 * @param byName those that exist
 */
record StoredSecrets(ClusterModel model, Map<String, Secret> byName) {
    /** The field managers of Argo CD and Flux, which put back what is in Git. */
    private static final Set<String> GITOPS = Set.of("argocd-controller", "kustomize-controller", "helm-controller");

    StoredSecrets {
        byName = Map.copyOf(byName);
    }

    Optional<Secret> get(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** What it holds, decoded; empty where there is none that will stay. */
    Map<String, String> text(String name) {
        var text = new TreeMap<String, String>();
        get(name)
                .filter(secret -> !Ownership.isOfNamesake(model, secret))
                .map(Secret::getData)
                .ifPresent(data -> data.forEach((key, value) -> text.put(key, decoded(value))));
        return text;
    }

    /** Whether the authority's Secret has cert-manager's layout, in which {@code ca.crt} is the authority's issuer. */
    boolean hasIssuedAuthority() {
        return text(model.authoritySecret()).keySet().containsAll(Set.of(ClusterTls.CERTIFICATE, ClusterTls.KEY));
    }

    /** The authority's certificate and key as {@code ca.crt} and {@code ca.key}, whichever layout its Secret has. */
    Map<String, String> authority() {
        Map<String, String> text = text(model.authoritySecret());
        if (hasIssuedAuthority()) {
            return Map.of(
                    ClusterTls.AUTHORITY_CERTIFICATE, text.get(ClusterTls.CERTIFICATE),
                    ClusterTls.AUTHORITY_KEY, text.get(ClusterTls.KEY));
        }
        text.keySet().retainAll(Set.of(ClusterTls.AUTHORITY_CERTIFICATE, ClusterTls.AUTHORITY_KEY));
        return text;
    }

    /** Whose it is where it is not the cluster's own, as the end of a sentence. */
    Optional<String> stranger(String name) {
        return get(name).flatMap(secret -> Ownership.stranger(model, secret));
    }

    /** Whether a change of it would last: nothing else writes it, and it may be changed at all. */
    boolean isLeftToPeople(String name) {
        return get(name)
                .filter(secret -> secret.getMetadata().getOwnerReferences().isEmpty())
                .filter(secret -> !Boolean.TRUE.equals(secret.getImmutable()))
                .filter(secret -> secret.getMetadata().getManagedFields().stream()
                        .noneMatch(entry -> GITOPS.contains(String.valueOf(entry.getManager()))))
                .isPresent();
    }

    private static String decoded(String value) {
        return value == null ? "" : new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }
}
