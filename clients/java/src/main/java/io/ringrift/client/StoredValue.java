package io.ringrift.client;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A key's value during an update. It keeps the parts that the application's class does not hold, because another
 * program, or a newer release of this one, may have written them.
 */
final class StoredValue<T> {
    private static final ObjectMapper WITH_ALIASES =
            Json.mapperWith(new SimpleModule("ringrift-aliases").setSerializerModifier(new Aliases()));

    private final KeyValue found;
    private final Class<T> type;
    private final T value;
    /** What the class holds of the value. It is taken early, because the function may change the object. */
    private final JsonNode known;

    StoredValue(KeyValue found, Class<T> type) {
        this.found = found;
        this.type = type;
        this.value = found.valueAs(type);
        this.known = WITH_ALIASES.valueToTree(value);
    }

    T value() {
        return value;
    }

    /** @throws IllegalArgumentException a part that the class does not hold cannot be kept */
    JsonNode replacedBy(T next) {
        JsonNode wanted = Json.tree(next);
        JsonNode merged = merge(found.value(), known, wanted, WITH_ALIASES.valueToTree(next), Place.ROOT);
        if (!merged.equals(wanted) && !readBack(merged).equals(readBack(wanted))) {
            throw refusal("it has names that " + type.getSimpleName() + " reads, but writes in another form", "");
        }
        return merged;
    }

    private JsonNode readBack(JsonNode json) {
        return Json.tree(read(json));
    }

    private T read(JsonNode json) {
        return new KeyValue(found.key(), json, found.version()).valueAs(type);
    }

    /** @param after the same as {@code wanted}, but with aliases, as {@code before} has them */
    private JsonNode merge(JsonNode stored, JsonNode before, JsonNode wanted, JsonNode after, Place place) {
        if (stored.isObject() && before.isObject() && wanted.isObject()) {
            ObjectNode merged = Json.object();
            for (Map.Entry<String, JsonNode> field : wanted.properties()) {
                String name = field.getKey();
                merged.set(
                        name,
                        merge(
                                stored.path(name),
                                before.path(name),
                                field.getValue(),
                                after.path(name),
                                place.field(name)));
            }
            for (Map.Entry<String, JsonNode> field : stored.properties()) {
                if (!before.has(field.getKey())) {
                    merged.putIfAbsent(field.getKey(), field.getValue());
                }
            }
            return merged;
        }
        if (stored.isArray() && before.isArray() && wanted.isArray() && !wanted.isEmpty()) {
            return mergeList(stored, before, wanted, after, place);
        }
        // Reading may round a fraction or a time, so an unchanged one stays as it is stored.
        return stored.isValueNode() && !stored.isNull() && before.equals(after) ? stored : wanted;
    }

    private JsonNode mergeList(JsonNode stored, JsonNode before, JsonNode wanted, JsonNode after, Place place) {
        try {
            return new StoredList(stored, before, place.text(), elementReader(place)).replacedBy(wanted, after);
        } catch (StoredList.FieldLost lost) {
            throw refusal(
                    type.getSimpleName() + " lacks the field " + lost.getMessage(),
                    lost.wayOut() + "add that field to the class, or ");
        }
    }

    /** Only the whole value has a class, so an element is read as the only one of its list. */
    private Function<JsonNode, Optional<JsonNode>> elementReader(Place list) {
        return element -> {
            JsonNode whole = withOnly(element, found.value(), list.pointer());
            try {
                return Optional.of(
                        WITH_ALIASES.valueToTree(read(whole)).at(list.pointer()).path(0));
            } catch (IllegalArgumentException needsOtherElements) {
                return Optional.empty();
            }
        };
    }

    private static JsonNode withOnly(JsonNode element, JsonNode value, JsonPointer list) {
        if (list.matches()) {
            return Json.object().arrayNode().add(element);
        }
        String name = list.getMatchingProperty();
        ObjectNode copy = Json.object().setAll((ObjectNode) value);
        return copy.set(name, withOnly(element, value.get(name), list.tail()));
    }

    private IllegalArgumentException refusal(String reason, String wayOut) {
        return new IllegalArgumentException("The key " + found.key() + " was not updated, because " + reason
                + ". To lose nothing, " + wayOut + "update it as a JsonNode. To replace the value, use put.");
    }

    /** @param text the same as messages show it */
    private record Place(JsonPointer pointer, String text) {
        static final Place ROOT = new Place(JsonPointer.empty(), "");

        Place field(String name) {
            return new Place(pointer.appendProperty(name), text + "." + name);
        }
    }

    /** Writes a field under its aliases too, so that those do not count as unknown. */
    private static final class Aliases extends BeanSerializerModifier {
        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> fields) {
            List<BeanPropertyWriter> all = new ArrayList<>(fields);
            for (BeanPropertyWriter field : fields) {
                JsonAlias aliases = field.getAnnotation(JsonAlias.class);
                for (String alias : aliases == null ? new String[0] : aliases.value()) {
                    all.add(field.rename(new Renaming(alias)));
                }
            }
            return all;
        }
    }

    private static final class Renaming extends NameTransformer {
        private final String alias;

        Renaming(String alias) {
            this.alias = alias;
        }

        @Override
        public String transform(String name) {
            return alias;
        }

        @Override
        public String reverse(String transformed) {
            return null;
        }
    }
}
