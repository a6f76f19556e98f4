package io.ringrift.operator.api;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.crdv2.generator.CRDPostProcessor;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinitionBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaPropsBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds to the generated CRD what annotations cannot say. Used by the build alone: the generator's classes are not there at
 * run time.
 */
public final class CrdPostProcessor implements CRDPostProcessor {
    private static final List<String> SECTIONS_WITH_DEFAULTS =
            List.of("agent", "membership", "consensus", "rollout", "security", "ports");
    private static final Set<String> SINGLE_QUANTITIES = Set.of("divisor", "sizeLimit");

    /**
     * What Kubernetes takes for a quantity: the pattern of its own generators. Without it a text such as "" gets as far as the
     * operator, which cannot read the resource then.
     */
    private static final String QUANTITY =
            "^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$";

    @Override
    public HasMetadata process(HasMetadata resource, String crdSpecVersion) {
        if (resource instanceof CustomResourceDefinition crd) {
            crd.getMetadata().setLabels(Map.of("app.kubernetes.io/part-of", "ringrift"));
            boolean isPool = crd.getSpec().getNames().getKind().equals(RingRiftPool.KIND);
            crd.getSpec()
                    .getVersions()
                    .forEach(isPool ? CrdPostProcessor::completePool : CrdPostProcessor::completeCluster);
        }
        return resource;
    }

    private static void completeCluster(CustomResourceDefinitionVersion version) {
        version.setAdditionalPrinterColumns(columns());
        JSONSchemaProps root = version.getSchema().getOpenAPIV3Schema();
        Map<String, JSONSchemaProps> spec = root.getProperties().get("spec").getProperties();
        addDefault(property(spec, "membership", "http"));
        SECTIONS_WITH_DEFAULTS.forEach(section -> addDefault(spec.get(section)));
        property(spec, "consensus", "voterNames").setXKubernetesListType("set");
        property(spec, "rollout", "steps").setXKubernetesListType("atomic");
        boundStep(property(spec, "rollout", "steps").getItems().getSchema());
        boundStep(property(spec, "updateStrategy", "maxUnavailable"));
        takeWholeNumbers(property(spec, "storage", "size"));
        takeWholeNumbers(property(spec.get("work").getProperties(), "output", "size"));
        // A template that is copied from a StatefulSet may have this null.
        spec.get("volumeClaimTemplates")
                .getItems()
                .getSchema()
                .getProperties()
                .get("metadata")
                .getProperties()
                .get("creationTimestamp")
                .setNullable(true);
        boundEntries(property(spec, "commonMetadata", "labels"), 63);
        boundEntries(property(spec, "commonMetadata", "annotations"), 2048);
        boundEntries(property(spec, "service", "annotations"), 2048);
        boundEntries(property(spec, "outside", "annotations"), 2048);
        property(spec, "outside", "hostNames").getItems().getSchema().setMaxLength(253L);
        boundCorrectable(root.getProperties().get("status").getProperties().get("correctable"));
        root.setDescription("A cluster of workers with failure detection, a leader and replicated state.");
        root.getProperties().get("spec").setDescription("The desired state. Only stage is required.");
        root.getProperties().get("status").setDescription("The observed state, and the next step of the operator.");
        completeAny(root);
    }

    private static void completePool(CustomResourceDefinitionVersion version) {
        version.setAdditionalPrinterColumns(poolColumns());
        JSONSchemaProps root = version.getSchema().getOpenAPIV3Schema();
        JSONSchemaProps types = property(root.getProperties().get("spec").getProperties(), "scaling", "workTypes");
        types.setXKubernetesListType("set");
        types.getItems().getSchema().setMinLength(1L);
        types.getItems().getSchema().setMaxLength(128L);
        // These belong to the voters, so only a cluster has them.
        property(root.getProperties(), "spec", "work").getProperties().keySet().removeAll(List.of("output", "keep"));
        root.setDescription("Worker pods that join a RingRiftCluster without voting, and can follow its work queue.");
        root.getProperties().get("spec").setDescription("The desired state: cluster, and either replicas or scaling.");
        root.getProperties().get("status").setDescription("The observed state, and the last decision of the operator.");
        completeAny(root);
    }

    private static void completeAny(JSONSchemaProps root) {
        Map<String, JSONSchemaProps> spec = root.getProperties().get("spec").getProperties();
        boundName(root);
        // Go writes it into every template that it generates, and server-side apply refuses a null that is not allowed.
        property(spec, "template", "metadata")
                .getProperties()
                .get("creationTimestamp")
                .setNullable(true);
        conditionsByType(root.getProperties().get("status").getProperties().get("conditions"));
        // Helm and Flux take a resource without any status for healthy.
        root.getProperties()
                .get("status")
                .setDefault(JsonNodeFactory.instance.objectNode().put("observedGeneration", -1));
        eachRuleOnce(root);
        eachQuantity(root);
    }

    /** The rules that see the name need to know how long it can be at most. */
    private static void boundName(JSONSchemaProps root) {
        JSONSchemaProps name = new JSONSchemaPropsBuilder()
                .withType("string")
                .withMaxLength((long) RingRiftCluster.MAX_NAME_LENGTH)
                .build();
        JSONSchemaProps metadata = new JSONSchemaPropsBuilder()
                .withType("object")
                .addToProperties("name", name)
                .build();
        root.getProperties().put("metadata", metadata);
    }

    /** Likewise those that search this list. */
    private static void boundCorrectable(JSONSchemaProps fields) {
        fields.setMaxItems(32L);
        fields.getItems().getSchema().setMaxLength(64L);
    }

    /**
     * The API server fills in defaults below an object only where that object is there, and holds the object's rules
     * against its default: so the default is all of its properties' defaults.
     */
    private static void addDefault(JSONSchemaProps section) {
        ObjectNode defaults = JsonNodeFactory.instance.objectNode();
        section.getProperties().forEach((name, property) -> {
            if (property.getDefault() != null) {
                defaults.set(name, property.getDefault());
            }
        });
        section.setDefault(defaults);
    }

    /** Kubernetes allows 256 KiB of annotations on one object. */
    private static void boundEntries(JSONSchemaProps map, long maxValueLength) {
        map.setMaxProperties(64L);
        map.getAdditionalProperties().getSchema().setMaxLength(maxValueLength);
    }

    /** Several writers can own a condition each, and server-side apply merges them by type. */
    private static void conditionsByType(JSONSchemaProps conditions) {
        conditions.setXKubernetesListType("map");
        conditions.setXKubernetesListMapKeys(List.of("type"));
        JSONSchemaProps condition = conditions.getItems().getSchema();
        condition.setRequired(List.of("type", "status", "reason", "message", "lastTransitionTime"));
        condition.getProperties().get("lastTransitionTime").setFormat("date-time");
    }

    /** The generator meets a record's annotations twice, on the field and on its accessor. */
    private static void eachRuleOnce(JSONSchemaProps schema) {
        if (schema == null) {
            return;
        }
        schema.setXKubernetesValidations(
                schema.getXKubernetesValidations().stream().distinct().toList());
        schema.getProperties().values().forEach(CrdPostProcessor::eachRuleOnce);
        if (schema.getItems() != null) {
            eachRuleOnce(schema.getItems().getSchema());
        }
    }

    /**
     * This is not a CEL rule: before 1.34, the API server ignores maxLength when it estimates the cost of a rule on a
     * number or string, and refuses the whole CRD.
     */
    private static void boundStep(JSONSchemaProps step) {
        takeWholeNumbers(step);
        step.setPattern("^([1-9][0-9]{0,3}|[1-9][0-9]?%|100%)$");
        step.setMinimum(1.0);
        step.setMaximum(9999.0);
    }

    /** What stands without quotes in YAML is a number, and as good as its text. */
    private static void takeWholeNumbers(JSONSchemaProps text) {
        text.setType(null);
        text.setXKubernetesIntOrString(true);
        text.setAnyOf(List.of(ofType("integer"), ofType("string")));
    }

    private static JSONSchemaProps ofType(String type) {
        return new JSONSchemaPropsBuilder().withType(type).build();
    }

    /** Maps of quantities are the only maps of numbers or texts here; two fields hold a single one. */
    private static void eachQuantity(JSONSchemaProps schema) {
        schema.getProperties().forEach((name, property) -> {
            if (SINGLE_QUANTITIES.contains(name)) {
                bindQuantity(property);
            }
            eachQuantity(property);
        });
        if (schema.getAdditionalProperties() != null
                && schema.getAdditionalProperties().getSchema() != null) {
            bindQuantity(schema.getAdditionalProperties().getSchema());
            eachQuantity(schema.getAdditionalProperties().getSchema());
        }
        if (schema.getItems() != null) {
            eachQuantity(schema.getItems().getSchema());
        }
    }

    /**
     * A text or any number, as in Kubernetes' own objects: {@code cpu: 0.5} is no text in YAML. A CRD knows a type for texts and
     * whole numbers alone, so this one has no type, and says what else it is not: no object, no list and no truth value fits.
     */
    private static void bindQuantity(JSONSchemaProps schema) {
        if (!Boolean.TRUE.equals(schema.getXKubernetesIntOrString())) {
            return;
        }
        schema.setXKubernetesIntOrString(null);
        schema.setAnyOf(List.of());
        schema.setXKubernetesPreserveUnknownFields(true);
        schema.setPattern(QUANTITY);
        schema.setMinProperties(1L);
        schema.setMaxProperties(0L);
        schema.setMinItems(1L);
        schema.setMaxItems(0L);
        schema.setNot(new JSONSchemaPropsBuilder()
                .withEnum(BooleanNode.TRUE, BooleanNode.FALSE)
                .build());
    }

    private static JSONSchemaProps property(Map<String, JSONSchemaProps> spec, String section, String name) {
        return spec.get(section).getProperties().get(name);
    }

    private static List<CustomResourceColumnDefinition> columns() {
        return List.of(
                column("Stage", "string", ".status.summary.stage", 0),
                column("Membership", "string", ".status.membership.mode", 0),
                column("Consensus", "string", ".status.consensus.mode", 0),
                column("Ready", "string", ".status.summary.ready", 0),
                column("Alive", "string", ".status.summary.alive", 0),
                column("Leader", "string", ".status.consensus.leader", 0),
                column("Age", "date", ".metadata.creationTimestamp", 0),
                column("Epoch", "integer", ".status.consensus.epoch", 1),
                column("Term", "integer", ".status.consensus.term", 1),
                column("Voters", "string", ".status.consensus.voters", 1),
                column("Phase", "string", ".status.phase", 1),
                column("Queue", "string", ".status.summary.queue", 1),
                column("Message", "string", ".status.rollout.message", 1),
                // It comes last, so that scripts find the others in their places, also with -o wide.
                column("Rollout", "string", ".status.summary.rollout", 0));
    }

    private static List<CustomResourceColumnDefinition> poolColumns() {
        return List.of(
                column("Cluster", "string", ".spec.cluster", 0),
                column("Desired", "integer", ".status.desiredReplicas", 0),
                column("Pods", "integer", ".status.replicas", 0),
                column("Ready", "integer", ".status.readyReplicas", 0),
                column("Busy", "integer", ".status.busy", 0),
                column("Idle", "integer", ".status.idle", 0),
                column("Status", "string", ".status.conditions[?(@.type==\"Ready\")].reason", 0),
                column("Age", "date", ".metadata.creationTimestamp", 0),
                column("Claimable", "integer", ".status.claimable", 1),
                column("Decision", "string", ".status.decision", 1),
                column("Rollout", "string", ".status.rollout", 0));
    }

    private static CustomResourceColumnDefinition column(String name, String type, String path, int priority) {
        return new CustomResourceColumnDefinitionBuilder()
                .withName(name)
                .withType(type)
                .withJsonPath(path)
                // The API server does not store a 0, and Argo CD would show that as a difference for ever.
                .withPriority(priority == 0 ? null : priority)
                .build();
    }
}
