package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A running digest of a sweep's configs. With it, a later run can compare configs that the cluster has forgotten. */
final class ConfigDigest {
    private static final Pattern FORMAT = Pattern.compile("java:(\\d{1,18}):[0-9a-f]{64}");

    private final MessageDigest sha256;
    private byte[] hash = new byte[0];
    private long count;

    ConfigDigest() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256.", e);
        }
    }

    /** Returns the digest of all configs up to this one. */
    String add(JsonNode config) {
        sha256.update(hash);
        hash = sha256.digest(Json.write(config));
        return "java:" + ++count + ":" + HexFormat.of().formatHex(hash);
    }

    /** How many configs a digest covers; empty if another kind of client made it. */
    static OptionalLong count(String digest) {
        Matcher parts = FORMAT.matcher(digest);
        return parts.matches() ? OptionalLong.of(Long.parseLong(parts.group(1))) : OptionalLong.empty();
    }

    /**
     * Sorts what {@code Map.of} and {@code Set.of} have made. Their order changes with each start of the JVM, so the
     * same program would otherwise send other configs on its next run. Any other order is kept.
     */
    static Object inStableOrder(Object value) {
        String kind = value == null ? "" : value.getClass().getName();
        boolean isShuffled = kind.startsWith("java.util.ImmutableCollections");
        if (kind.startsWith("java.util.") && value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = new LinkedHashMap<>();
            sortedIf(isShuffled, map.entrySet())
                    .forEach(entry -> copy.put(entry.getKey(), inStableOrder(entry.getValue())));
            return copy;
        }
        if (kind.startsWith("java.util.") && value instanceof Collection<?> elements) {
            return sortedIf(isShuffled && value instanceof Set<?>, elements)
                    .map(ConfigDigest::inStableOrder)
                    .toList();
        }
        return value;
    }

    private static <T> Stream<T> sortedIf(boolean isWanted, Collection<T> values) {
        return isWanted ? values.stream().sorted(Comparator.comparing(Object::toString)) : values.stream();
    }
}
