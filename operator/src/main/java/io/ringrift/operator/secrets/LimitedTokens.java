package io.ringrift.operator.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Secret;
import io.ringrift.operator.api.RingRiftCluster;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Passes the hashes of limited tokens from their Secret to the agents. They travel in the runtime configuration, so no
 * pod mounts anything for them, and a change restarts nothing. The kubectl plugin writes the Secret.
 */
public final class LimitedTokens {
    /** The operator may not watch Secrets, so the plugin announces each change with this annotation. */
    private static final String ANNOTATION = "ringrift.io/tokens";

    /** These keep the text below what an agent reads for one key. The plugin enforces the same. */
    private static final int MAX_TOKENS = 250;

    private static final int MAX_LENGTH = 1_000;

    private LimitedTokens() {}

    public static Optional<String> announcement(RingRiftCluster cluster) {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations().get(ANNOTATION));
    }

    /** One line for each token. The agents check the fields. Other content of the Secret stays out of the ConfigMap. */
    public static String lines(Secret secret) {
        Map<String, String> data = new TreeMap<>(Objects.requireNonNullElse(secret.getData(), Map.of()));
        data.replaceAll((name, encoded) -> new String(Base64.getDecoder().decode(encoded), UTF_8).strip());
        return data.entrySet().stream()
                .filter(token -> token.getValue().length() <= MAX_LENGTH
                        && token.getValue().matches("[!-~]*sha256=[!-~]+"))
                .limit(MAX_TOKENS)
                .map(token -> token.getKey() + " " + token.getValue())
                .collect(Collectors.joining("\n"));
    }
}
