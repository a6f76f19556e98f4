package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Brings {@code spec.commonMetadata} to a pod or a claim, which the operator patches instead of applying it. An empty
 * value removes its key.
 */
public record MetadataChange(Map<String, Optional<String>> labels, Map<String, Optional<String>> annotations) {

    /**
     * Compares only the keys that come or came from {@code spec.commonMetadata}.
     *
     * @param wanted the metadata that the object would get if it were created now
     * @return empty if nothing has to change
     */
    public static Optional<MetadataChange> between(ObjectMeta stored, ObjectMeta wanted) {
        var change = new MetadataChange(
                differences(
                        Stream.of(stored, wanted).flatMap(UserMetadata::labelKeys),
                        stored.getLabels(),
                        wanted.getLabels()),
                differences(
                        Stream.concat(
                                Stream.of(stored, wanted).flatMap(UserMetadata::annotationKeys),
                                Stream.of(UserMetadata.KEYS)),
                        stored.getAnnotations(),
                        wanted.getAnnotations()));
        return change.labels.isEmpty() && change.annotations.isEmpty() ? Optional.empty() : Optional.of(change);
    }

    /** Returns the {@code metadata} of a JSON merge patch. */
    public Map<String, Object> asMergePatch() {
        return new TreeMap<>(Map.of("labels", withNulls(labels), "annotations", withNulls(annotations)));
    }

    private static Map<String, String> withNulls(Map<String, Optional<String>> changes) {
        var patch = new TreeMap<String, String>();
        changes.forEach((key, value) -> patch.put(key, value.orElse(null)));
        return patch;
    }

    private static Map<String, Optional<String>> differences(
            Stream<String> keys, Map<String, String> stored, Map<String, String> wanted) {
        var differences = new TreeMap<String, Optional<String>>();
        keys.filter(key -> !Objects.equals(value(stored, key), value(wanted, key)))
                .forEach(key -> differences.put(key, value(wanted, key)));
        return differences;
    }

    private static Optional<String> value(Map<String, String> entries, String key) {
        return Optional.ofNullable(entries).map(all -> all.get(key));
    }
}
