package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Map;

/** Labels and annotations for every generated object. No component is null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record CommonMetadata(
        @JsonPropertyDescription("At most 64 labels. app.kubernetes.io/managed-by and ringrift.io/ are reserved.")
        Map<String, String> labels,

        @JsonPropertyDescription("At most 64 annotations. ringrift.io/ is reserved.")
        Map<String, String> annotations) {
    public CommonMetadata {
        labels = labels == null ? Map.of() : Map.copyOf(labels);
        annotations = annotations == null ? Map.of() : Map.copyOf(annotations);
    }
}
