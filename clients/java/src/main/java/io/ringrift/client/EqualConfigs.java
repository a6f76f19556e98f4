package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;

/** Compares configs by value. Agents compare bytes, in which the order of keys and the form of numbers count. */
final class EqualConfigs {
    private EqualConfigs() {}

    /** The same tree for equal values. It is never sent, because a job may depend on the order of its keys. */
    static JsonNode canonical(JsonNode config) {
        return sorted(asRead(config));
    }

    /** The config in the form of the stored one; empty if the two differ. */
    static Optional<JsonNode> asStored(JsonNode config, JsonNode stored) {
        return canonical(config).equals(canonical(stored)) ? Optional.of(inFormOf(stored, config)) : Optional.empty();
    }

    private static JsonNode asRead(JsonNode value) {
        return Json.read(Json.write(value));
    }

    private static JsonNode sorted(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode copy = Json.object();
            object.properties().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(field -> copy.set(field.getKey(), sorted(field.getValue())));
            return copy;
        }
        if (value instanceof ArrayNode array) {
            return array.arrayNode()
                    .addAll(Json.elements(array).map(EqualConfigs::sorted).toList());
        }
        return value.isNumber() ? DecimalNode.valueOf(value.decimalValue().stripTrailingZeros()) : value;
    }

    private static JsonNode inFormOf(JsonNode stored, JsonNode own) {
        if (stored instanceof ObjectNode object) {
            ObjectNode copy = Json.object();
            object.properties()
                    .forEach(field -> copy.set(field.getKey(), inFormOf(field.getValue(), own.path(field.getKey()))));
            return copy;
        }
        if (stored instanceof ArrayNode array) {
            ArrayNode copy = array.arrayNode();
            array.forEach(element -> copy.add(inFormOf(element, own.path(copy.size()))));
            return copy;
        }
        // Reading has turned 1.0E-5 into 0.000010, so only the caller's own number gives the stored bytes.
        return own.isNumber() && asRead(own).toString().equals(stored.toString()) ? own : stored;
    }
}
