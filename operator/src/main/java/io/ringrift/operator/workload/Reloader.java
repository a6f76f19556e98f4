package io.ringrift.operator.workload;

import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.UserMetadata;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps Stakater's Reloader from restarting pods for the operator's own ConfigMap and Secrets. Agents reload those while
 * they run, and the ConfigMap changes with every step of a stage.
 */
public final class Reloader {
    private static final String DOMAIN = "reloader.stakater.com/";
    private static final String EXCLUDED_CONFIG_MAPS = "configmaps.exclude." + DOMAIN + "reload";
    private static final String EXCLUDED_SECRETS = "secrets.exclude." + DOMAIN + "reload";

    private Reloader() {}

    /** Returns the annotations that the StatefulSet needs beside its own; none if Reloader is not addressed. */
    static Map<String, String> exclusions(ClusterModel model) {
        // Reloader reads the annotations of the StatefulSet, and those of its template if it has none.
        Map<String, String> annotations = PodTemplate.metadata(model).getAnnotations();
        if (annotations.keySet().stream().noneMatch(key -> key.contains(DOMAIN))) {
            return Map.of();
        }
        return new TreeMap<>(Map.of(
                EXCLUDED_CONFIG_MAPS,
                PodAnnotations.joined(
                        annotations.getOrDefault(EXCLUDED_CONFIG_MAPS, ""), List.of(model.runtimeConfigMap())),
                EXCLUDED_SECRETS,
                excludedSecrets(model, annotations)));
    }

    /**
     * Returns the annotations for backup and restore Jobs and their CronJob. Reloader would otherwise start or restart
     * them at each step of a token's rotation, also without any annotation if it runs with --auto-reload-all.
     */
    public static Map<String, String> jobExclusions(ClusterModel model) {
        return Map.of(
                EXCLUDED_SECRETS,
                excludedSecrets(model, UserMetadata.of(model.spec()).annotations()));
    }

    private static String excludedSecrets(ClusterModel model, Map<String, String> annotations) {
        return PodAnnotations.joined(annotations.getOrDefault(EXCLUDED_SECRETS, ""), secrets(model));
    }

    /** Returns whether Reloader set this annotation because one of the operator's objects changed. */
    static boolean isOwnChange(ClusterModel model, String key, String value) {
        return key.equals(DOMAIN + "last-reloaded-from")
                && objects(model).anyMatch(name -> value.contains("\"name\":\"" + name + "\""));
    }

    /** Returns whether Reloader set this variable because one of the operator's objects changed. */
    static boolean isOwnChange(ClusterModel model, String variable) {
        return objects(model)
                .map(name -> "STAKATER_" + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]+", "_"))
                .anyMatch(prefix -> variable.equals(prefix + "_CONFIGMAP") || variable.equals(prefix + "_SECRET"));
    }

    private static Stream<String> objects(ClusterModel model) {
        return Stream.concat(Stream.of(model.runtimeConfigMap()), secrets(model).stream());
    }

    /** The credential is not among them: a workload that reads it from its variable does need a restart. */
    private static List<String> secrets(ClusterModel model) {
        return List.of(model.tokenRingSecret(), model.gossipSecret(), model.tlsSecret());
    }
}
