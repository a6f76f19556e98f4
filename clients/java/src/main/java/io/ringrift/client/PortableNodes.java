package io.ringrift.client;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Makes objects and arrays that an application's Jackson 3 can write and convert. It would otherwise take a tree of
 * Jackson 2 for a bean, and silently lose the content. Both versions share the annotation {@link JsonValue}.
 */
@SuppressWarnings("unchecked") // Jackson's own deepCopy causes this warning in every subclass.
final class PortableNodes extends JsonNodeFactory {
    @Override
    public ObjectNode objectNode() {
        return new PortableObject(this);
    }

    @Override
    public ArrayNode arrayNode() {
        return new PortableArray(this);
    }

    static final class PortableObject extends ObjectNode {
        PortableObject(JsonNodeFactory factory) {
            super(factory);
        }

        @JsonValue
        Object content() {
            return Json.plain(this);
        }
    }

    static final class PortableArray extends ArrayNode {
        PortableArray(JsonNodeFactory factory) {
            super(factory);
        }

        @JsonValue
        Object content() {
            return Json.plain(this);
        }
    }
}
