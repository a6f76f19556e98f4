package io.ringrift.operator.injection;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;

/** Builds a strategic merge patch, which can also change who owns which field. It fails if the StatefulSet has changed since. */
final class WorkloadPatch {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A copy of {@code metadata.managedFields}. Changes to it become part of the patch. */
    final List<ObjectNode> managers = new ArrayList<>();

    private final ObjectNode root = JSON.createObjectNode();

    WorkloadPatch(StatefulSet workload) {
        at("/metadata").put("resourceVersion", workload.getMetadata().getResourceVersion());
        workload.getMetadata().getManagedFields().forEach(entry -> managers.add(JSON.valueToTree(entry)));
    }

    /** Returns the patch's object at that JSON pointer, which is created if need be. */
    ObjectNode at(String pointer) {
        return root.withObject(pointer);
    }

    String json() {
        // The API server ignores an empty list, and clears the field for one empty entry.
        at("/metadata")
                .putArray("managedFields")
                .addAll(managers.isEmpty() ? List.of(JSON.createObjectNode()) : managers);
        return root.toString();
    }

    /** The pointer to the same object within an entry of {@link #managers}. */
    static String owned(String pointer) {
        return "/fieldsV1" + pointer.replace("/", "/f:");
    }
}
