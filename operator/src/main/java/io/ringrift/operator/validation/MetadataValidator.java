package io.ringrift.operator.validation;

import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.model.UserMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Finds the labels and annotations of a spec that are reserved, or that Kubernetes would refuse on every object. */
final class MetadataValidator {
    private MetadataValidator() {}

    static List<String> problems(RingRiftClusterSpec spec) {
        var problems = new ArrayList<String>();
        if (spec.commonMetadata() != null) {
            problems.addAll(
                    check("spec.commonMetadata.labels", spec.commonMetadata().labels(), UserMetadata::labelProblem));
            problems.addAll(
                    annotations("spec.commonMetadata", spec.commonMetadata().annotations()));
        }
        if (spec.service() != null) {
            problems.addAll(annotations("spec.service", spec.service().annotations()));
        }
        if (spec.outside() != null) {
            problems.addAll(annotations("spec.outside", spec.outside().annotations()));
        }
        return problems;
    }

    private static List<String> annotations(String path, Map<String, String> annotations) {
        return check(path + ".annotations", annotations, (key, value) -> UserMetadata.keyProblem(key));
    }

    private static List<String> check(
            String path, Map<String, String> entries, BiFunction<String, String, Optional<String>> rule) {
        return new TreeMap<>(entries)
                .entrySet().stream()
                        .flatMap(entry -> rule
                                .apply(entry.getKey(), entry.getValue())
                                .map(problem -> path + " has " + entry.getKey() + ": " + problem)
                                .stream())
                        .toList();
    }
}
