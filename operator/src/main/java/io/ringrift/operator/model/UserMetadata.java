package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.ringrift.operator.api.CommonMetadata;
import io.ringrift.operator.api.RingRiftClusterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The valid entries of {@code spec.commonMetadata}. Invalid ones are left out here and reported by the validator,
 * because certificates must still be renewed while a spec is refused.
 */
public record UserMetadata(Map<String, String> labels, Map<String, String> annotations) {
    /** This annotation lists the keys that an object got, so that they can be removed again: LABELS;ANNOTATIONS. */
    public static final String KEYS = Labels.PREFIX + "common-metadata";

    private static final String NAME = "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?";
    private static final String DNS_LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final Pattern KEY =
            Pattern.compile("((?=[^/]{1,253}/)" + DNS_LABEL + "(\\." + DNS_LABEL + ")*/)?" + NAME);
    private static final Pattern LABEL_VALUE = Pattern.compile("(" + NAME + ")?");

    public static UserMetadata of(RingRiftClusterSpec spec) {
        CommonMetadata common = Optional.ofNullable(spec.commonMetadata()).orElse(new CommonMetadata(null, null));
        var labels = new TreeMap<>(common.labels());
        labels.entrySet()
                .removeIf(
                        label -> labelProblem(label.getKey(), label.getValue()).isPresent());
        var annotations = new TreeMap<>(common.annotations());
        annotations.keySet().removeIf(key -> keyProblem(key).isPresent());
        return new UserMetadata(labels, annotations);
    }

    /** Says what is wrong with the key of a user's label or annotation. */
    public static Optional<String> keyProblem(String key) {
        if (key.startsWith(Labels.PREFIX) || key.equals(Labels.MANAGED_BY)) {
            return Optional.of("the operator sets " + Labels.MANAGED_BY + " and all keys that begin with "
                    + Labels.PREFIX + ", so remove it");
        }
        return KEY.matcher(key).matches()
                ? Optional.empty()
                : Optional.of("a key has up to 63 letters, digits, '-', '_' and '.', after an optional prefix such as"
                        + " example.com/");
    }

    /** Says what is wrong with a user's label. */
    public static Optional<String> labelProblem(String key, String value) {
        return LABEL_VALUE.matcher(value).matches()
                ? keyProblem(key)
                : Optional.of("its value is \"" + value + "\", but a label's value has up to 63 letters, digits, '-',"
                        + " '_' and '.', and begins and ends with a letter or digit");
    }

    /** Returns a copy of the metadata with these entries, which replace those of the same key. */
    public ObjectMeta addedTo(ObjectMeta metadata) {
        if (labels.isEmpty() && annotations.isEmpty()) {
            return metadata;
        }
        return new ObjectMetaBuilder(metadata)
                .addToLabels(labels)
                .addToAnnotations(annotations)
                .addToAnnotations(
                        KEYS, String.join(",", labels.keySet()) + ";" + String.join(",", annotations.keySet()))
                .build();
    }

    /** Returns the keys of the labels that this object got from {@code spec.commonMetadata}. */
    static Stream<String> labelKeys(ObjectMeta metadata) {
        return keys(metadata, 0);
    }

    /** Returns the keys of the annotations that this object got from {@code spec.commonMetadata}. */
    public static Stream<String> annotationKeys(ObjectMeta metadata) {
        return keys(metadata, 1);
    }

    /** Returns whether this object got anything from {@code spec.commonMetadata}. */
    public static boolean isOn(ObjectMeta metadata) {
        return metadata.getAnnotations() != null && metadata.getAnnotations().containsKey(KEYS);
    }

    private static Stream<String> keys(ObjectMeta metadata, int part) {
        List<String> parts =
                isOn(metadata) ? List.of(metadata.getAnnotations().get(KEYS).split(";", -1)) : List.of();
        return parts.size() == 2
                ? Arrays.stream(parts.get(part).split(","))
                        .filter(key -> keyProblem(key).isEmpty())
                : Stream.empty();
    }
}
