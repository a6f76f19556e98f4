package io.ringrift.client;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A list in a {@link StoredValue}. Its elements have no identity, so they keep the fields that their class lacks only
 * while they stay equal.
 *
 * @param before what the class holds of the list
 * @param reader tells what the class holds of one stored element, if it can
 */
record StoredList(JsonNode stored, JsonNode before, String path, Function<JsonNode, Optional<JsonNode>> reader) {
    /** Its message begins with the path of the field. */
    static final class FieldLost extends Exception {
        private final String wayOut;

        FieldLost(String field, String cause, String wayOut) {
            super(field + ", and " + cause);
            this.wayOut = wayOut;
        }

        String wayOut() {
            return wayOut;
        }
    }

    private record Element(JsonNode stored, Optional<String> unknownField) {}

    /** @param after the same as {@code wanted}, in the form of {@code before} */
    JsonNode replacedBy(JsonNode wanted, JsonNode after) throws FieldLost {
        if (unknownFields(stored, before, path).findAny().isEmpty()) {
            return wanted;
        }
        if (!IntStream.range(0, before.size()).allMatch(i -> before.get(i).equals(after.get(i)))) {
            return matched(wanted, after);
        }
        ArrayNode extended = stored.deepCopy();
        Json.elements(wanted).skip(before.size()).forEach(extended::add);
        return extended;
    }

    private JsonNode matched(JsonNode wanted, JsonNode after) throws FieldLost {
        Map<JsonNode, Deque<Element>> unmatched = elementsByHeldPart();
        refuseUnclearRemoval(unmatched, after);
        ArrayNode merged = Json.object().arrayNode();
        boolean adds = false;
        for (int i = 0; i < wanted.size(); i++) {
            Deque<Element> equal = unmatched.get(after.get(i));
            boolean isNew = equal == null || equal.isEmpty();
            merged.add(isNew ? wanted.get(i) : equal.remove().stored());
            adds |= isNew;
        }
        Optional<String> dropped = firstUnknownField(unmatched.values().stream().flatMap(Collection::stream));
        if (adds && dropped.isPresent()) {
            throw new FieldLost(
                    dropped.get(),
                    "its element was changed, or removed while another was added",
                    "remove and add in separate updates, ");
        }
        return merged;
    }

    private static void refuseUnclearRemoval(Map<JsonNode, Deque<Element>> elements, JsonNode after) throws FieldLost {
        Map<JsonNode, Long> counts = Json.elements(after).collect(groupingBy(Function.identity(), counting()));
        for (Map.Entry<JsonNode, Deque<Element>> group : elements.entrySet()) {
            Deque<Element> equal = group.getValue();
            long remaining = counts.getOrDefault(group.getKey(), 0L);
            Optional<String> field = firstUnknownField(equal.stream());
            if (remaining > 0 && remaining < equal.size() && field.isPresent() && !areStoredAlike(equal)) {
                throw new FieldLost(field.get(), "so cannot tell which of several equal elements remain", "");
            }
        }
    }

    private Map<JsonNode, Deque<Element>> elementsByHeldPart() {
        // A set, or a constructor that sorts, does not keep the stored order. Reading each element is slower.
        boolean isInOrder = agree(stored, before);
        Map<JsonNode, Deque<Element>> elements = new LinkedHashMap<>();
        for (int i = 0; i < stored.size(); i++) {
            JsonNode element = stored.get(i);
            JsonNode held = isInOrder ? before.get(i) : reader.apply(element).orElse(before.path(i));
            Optional<String> unknown =
                    unknownFields(element, held, path + "[" + i + "]").findFirst();
            elements.computeIfAbsent(held, _ -> new ArrayDeque<>()).add(new Element(element, unknown));
        }
        return elements;
    }

    private static boolean areStoredAlike(Collection<Element> elements) {
        return elements.stream().map(Element::stored).distinct().count() == 1;
    }

    private static Optional<String> firstUnknownField(Stream<Element> elements) {
        return elements.flatMap(element -> element.unknownField().stream()).findFirst();
    }

    /** Whether the parts that both have are the same. */
    private static boolean agree(JsonNode stored, JsonNode held) {
        if (stored.isArray()) {
            return stored.size() == held.size()
                    && IntStream.range(0, stored.size()).allMatch(i -> agree(stored.get(i), held.path(i)));
        }
        if (stored.isObject()) {
            return held.properties().stream()
                    .allMatch(field ->
                            !stored.has(field.getKey()) || agree(stored.get(field.getKey()), field.getValue()));
        }
        return stored.asText().equals(held.asText())
                || (stored.isNumber() && held.isFloatingPointNumber() && stored.doubleValue() == held.doubleValue());
    }

    private static Stream<String> unknownFields(JsonNode stored, JsonNode before, String path) {
        if (stored.isArray() && before.isArray()) {
            return IntStream.range(0, stored.size())
                    .boxed()
                    .flatMap(i -> unknownFields(stored.get(i), before.path(i), path + "[" + i + "]"));
        }
        if (!before.isObject()) {
            return Stream.empty();
        }
        return stored.properties().stream().flatMap(field -> {
            String place = path + "." + field.getKey();
            return before.has(field.getKey())
                    ? unknownFields(field.getValue(), before.get(field.getKey()), place)
                    : Stream.of(place);
        });
    }
}
