package io.ringrift.operator.local;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.RuntimeJsonMappingException;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import io.ringrift.operator.validation.SpecValidator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of a RingRiftCluster manifest that applies without Kubernetes.
 *
 * @param spec without the ignored fields, and with the local defaults
 * @param ignored the paths of the fields that were left out
 */
record Manifest(String name, Map<String, String> annotations, ObjectNode spec, List<String> ignored) {
    private static final String SOAK = "0s";
    private static final String VERIFY = "1s";

    private static final Set<String> ANNOTATIONS = Set.of(RolloutAnnotation.NAME, RingRiftCluster.LOSS_ACKNOWLEDGED);

    /** The fields that apply. All fields below these apply, unless their parent is listed too. */
    private static final Map<String, Set<String>> APPLIED = Map.of(
            "spec",
                    Set.of(
                            "stage",
                            "replicas",
                            "membership",
                            "consensus",
                            "rollout",
                            "work",
                            "agent",
                            "ephemeralState"),
            "spec.agent", Set.of("logLevel"),
            "spec.work", Set.of("keep", "output"),
            "spec.rollout",
                    Set.of(
                            "soak",
                            "verify",
                            "steps",
                            "progressDeadline",
                            "automaticRollback",
                            "returnWithin",
                            "maxIncidents"));

    /** No API server checks the schema here, so a misspelled field must not pass silently. */
    private static final ObjectMapper STRICT = YAMLMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                @Override
                public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated type) {
                    return super.findPropertyIgnoralByName(config, type).withoutIgnoreUnknown();
                }
            })
            .build();

    /** @throws LocalException unless the text has exactly one RingRiftCluster, which is valid */
    static Manifest parse(String yaml) {
        JsonNode resource = resourceIn(yaml);
        String name = resource.at("/metadata/name").asText("");
        // A file that is saved halfway must not mean stage 0.
        if (!(resource.get("spec") instanceof ObjectNode spec)
                || !spec.path("stage").isInt()) {
            throw new LocalException("spec.stage must be a number from 0 to 4");
        }
        List<String> ignored = new ArrayList<>();
        removeIgnored("spec", spec, ignored);
        if (!spec.hasNonNull("rollout")) {
            spec.putObject("rollout");
        }
        if (spec.get("rollout") instanceof ObjectNode rollout) {
            rollout.putIfAbsent("soak", spec.textNode(SOAK));
            rollout.putIfAbsent("verify", spec.textNode(VERIFY));
        }
        Map<String, String> annotations = new HashMap<>();
        resource.at("/metadata/annotations").forEachEntry((key, value) -> {
            if (ANNOTATIONS.contains(key)) {
                annotations.put(key, value.asText());
            } else {
                ignored.add("the annotation " + key);
            }
        });
        return new Manifest(name, annotations, spec, ignored).checked();
    }

    Manifest withStage(int stage) {
        return new Manifest(name, annotations, spec.deepCopy().put("stage", stage), ignored).checked();
    }

    Manifest withReplicas(int replicas) {
        return new Manifest(name, annotations, spec.deepCopy().put("replicas", replicas), ignored).checked();
    }

    Manifest withAnnotation(String key, String value) {
        Map<String, String> more = new HashMap<>(annotations);
        more.put(key, value);
        return new Manifest(name, more, spec, ignored);
    }

    /** The resource as an API server would return it, without a status. */
    RingRiftCluster resource(long generation) {
        var metadata = new ObjectMeta();
        metadata.setNamespace("local");
        metadata.setName(name);
        metadata.setUid(name);
        metadata.setGeneration(generation);
        metadata.setAnnotations(annotations);
        var cluster = new RingRiftCluster();
        cluster.setMetadata(metadata);
        try {
            cluster.setSpec(STRICT.treeToValue(spec, RingRiftClusterSpec.class));
        } catch (UnrecognizedPropertyException e) {
            throw new LocalException(path(e) + " is not a field; allowed: " + e.getKnownPropertyIds());
        } catch (JsonProcessingException e) {
            throw new LocalException((e instanceof JsonMappingException wrong ? path(wrong) : "spec")
                    + " cannot be read: " + e.getOriginalMessage());
        }
        return cluster;
    }

    private Manifest checked() {
        RingRiftCluster cluster = resource(1);
        int replicas = cluster.getSpec().replicas();
        if (replicas < 1 || replicas > Ports.MAX_MEMBERS) {
            throw new LocalException(
                    "spec.replicas is " + replicas + ": in the local mode it must be from 1 to " + Ports.MAX_MEMBERS);
        }
        List<String> problems = SpecValidator.problems(cluster);
        if (!problems.isEmpty()) {
            throw new LocalException(String.join("; ", problems));
        }
        return this;
    }

    private static JsonNode resourceIn(String yaml) {
        try (MappingIterator<JsonNode> documents = STRICT.readValues(STRICT.createParser(yaml), JsonNode.class)) {
            List<JsonNode> clusters = documents.readAll().stream()
                    .filter(document -> document != null
                            && RingRiftCluster.KIND.equals(document.path("kind").asText()))
                    .toList();
            if (clusters.size() != 1) {
                throw new LocalException("it has " + clusters.size() + " RingRiftClusters, and must have one");
            }
            return clusters.getFirst();
        } catch (IOException | RuntimeJsonMappingException e) {
            throw new LocalException("it is not valid YAML: " + e.getMessage().strip());
        }
    }

    private static void removeIgnored(String path, ObjectNode node, List<String> ignored) {
        Set<String> applied = APPLIED.get(path);
        if (applied == null) {
            return;
        }
        node.forEachEntry((field, value) -> {
            if (!applied.contains(field)) {
                ignored.add(path + "." + field);
            } else if (value instanceof ObjectNode child) {
                removeIgnored(path + "." + field, child, ignored);
            }
        });
        node.retain(applied);
    }

    private static String path(JsonMappingException error) {
        return error.getPath().stream()
                .map(JsonMappingException.Reference::getFieldName)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(".", "spec.", ""));
    }
}
