package io.ringrift.operator.runtime;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.api.ImagePullPolicy;
import io.ringrift.operator.model.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out where this operator runs, when it is first asked and once for all. Any thread. */
final class PlatformFinder implements Supplier<Platform> {
    /** Where it is served, namespaces assign user ids (SecurityContextConstraints). */
    private static final String OPENSHIFT = "security.openshift.io";

    private static final Path RESOLVER = Path.of("/etc/resolv.conf");

    private final KubernetesClient client;
    private final OperatorConfig config;
    private Platform found;

    PlatformFinder(KubernetesClient client, OperatorConfig config) {
        this.client = client;
        this.config = config;
    }

    /** @throws io.fabric8.kubernetes.client.KubernetesClientException if the API server does not answer; ask again */
    @Override
    public synchronized Platform get() {
        if (found == null) {
            found = new Platform(
                    client.hasApiGroup(OPENSHIFT, true),
                    config.clusterDomain().orElseGet(() -> searchedDomain(resolver())),
                    config.agentImagePullSecrets().orElse(List.of()),
                    pullPolicy(config.agentImagePullPolicy()),
                    labels(config.podMonitorLabels().orElse(List.of())),
                    Optional.ofNullable(client.getNamespace()).orElse(Platform.PLAIN.operatorNamespace()));
        }
        return found;
    }

    /** The domain that a pod's resolver looks for Services in; the usual one where this is no pod's. */
    static String searchedDomain(Stream<String> resolver) {
        return resolver.map(line -> line.strip().split("\\s+"))
                .filter(words -> words[0].equals("search"))
                .flatMap(Arrays::stream)
                .filter(domain -> domain.startsWith("svc."))
                .map(domain -> domain.replaceAll("^svc\\.|\\.$", ""))
                .findFirst()
                .orElse(Platform.USUAL_DOMAIN);
    }

    private static Stream<String> resolver() {
        try {
            return Files.readAllLines(RESOLVER).stream();
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    private static ImagePullPolicy pullPolicy(Optional<String> wanted) {
        return wanted.map(word -> Optional.ofNullable(ImagePullPolicy.of(word))
                        .orElseThrow(() -> new IllegalArgumentException("RINGRIFT_AGENT_IMAGE_PULL_POLICY is " + word
                                + ": it must be Always, IfNotPresent or Never")))
                .orElse(ImagePullPolicy.IF_NOT_PRESENT);
    }

    private static Map<String, String> labels(List<String> pairs) {
        return pairs.stream()
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair.length == 1 ? "" : pair[1]));
    }
}
