package io.ringrift.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleSerializers;
import java.io.IOException;
import java.util.Set;

/** Writes the JSON trees of other libraries by their text. Jackson 2 would write their getters, such as {@code isEmpty}. */
final class ForeignTrees extends JsonSerializer<Object> {
    /** Their {@code toString} returns JSON. They are listed by name, because the client depends on none of them. */
    private static final Set<String> TREES = Set.of(
            "tools.jackson.databind.JsonNode",
            "com.google.gson.JsonElement",
            "jakarta.json.JsonValue",
            "org.json.JSONArray",
            "org.json.JSONObject");

    private ForeignTrees() {}

    static SimpleModule module() {
        SimpleModule module = new SimpleModule("ringrift-foreign-trees");
        module.setSerializers(new SimpleSerializers() {
            @Override
            public JsonSerializer<?> findSerializer(SerializationConfig config, JavaType type, BeanDescription bean) {
                return isTree(type) ? new ForeignTrees() : null;
            }
        });
        return module;
    }

    private static boolean isTree(JavaType type) {
        return type != null
                && (TREES.contains(type.getRawClass().getName())
                        || isTree(type.getSuperClass())
                        || type.getInterfaces().stream().anyMatch(ForeignTrees::isTree));
    }

    @Override
    public void serialize(Object tree, JsonGenerator out, SerializerProvider provider) throws IOException {
        provider.defaultSerializeValue(Json.parse(tree.toString()), out);
    }
}
