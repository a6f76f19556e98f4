package io.ringrift.operator.injection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.workload.AgentContainer;
import io.ringrift.operator.workload.AgentVolumes;
import io.ringrift.operator.workload.PodAnnotations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the agent's fields in an adopted StatefulSet by their names. Server-side apply alone would miss them in one that
 * was created from saved YAML, where they belong to the owner's tool. An instance makes one patch.
 */
final class AgentFields {
    private static final String POD = "/spec/template/spec";
    private static final String ANNOTATIONS = "/spec/template/metadata/annotations";

    private final StatefulSet workload;
    private final WorkloadPatch patch;
    private final List<Field> fields = new ArrayList<>();

    /** A label, an annotation, or a named item of a list in the pod's spec. */
    private record Field(String parent, String name) {
        boolean isItem() {
            return parent.startsWith(POD);
        }

        String key() {
            return isItem() ? "k:{\"name\":\"" + name + "\"}" : "f:" + name;
        }

        JsonNode in(JsonNode manager) {
            return manager.at(WorkloadPatch.owned(parent)).path(key());
        }
    }

    AgentFields(StatefulSet workload) {
        this.workload = workload;
        patch = new WorkloadPatch(workload);
        PodTemplateSpec template = workload.getSpec().getTemplate();
        fields.add(new Field("/metadata/labels", Labels.CLUSTER));
        fields.add(new Field("/spec/template/metadata/labels", Labels.CLUSTER));
        fields.add(new Field(ANNOTATIONS, Labels.TEMPLATE));
        template.getSpec().getInitContainers().stream()
                .map(Container::getName)
                .filter(AgentContainer.NAME::equals)
                .forEach(name -> fields.add(new Field(POD + "/initContainers", name)));
        template.getSpec().getVolumes().stream()
                .map(Volume::getName)
                .filter(AgentVolumes::isOurs)
                .forEach(name -> fields.add(new Field(POD + "/volumes", name)));
        template.getMetadata().getAnnotations().keySet().stream()
                .map(key -> new Field(ANNOTATIONS, key))
                .filter(field -> belongsOnlyTo(
                        field,
                        manager -> isInjector(manager)
                                || (hasCopiedAgent(manager)
                                        && PodAnnotations.listsOnlyTheAgent(template, field.name()))))
                .forEach(fields::add);
        // Nothing tells a copied pull secret from one that the owner's images need.
        template.getSpec().getImagePullSecrets().stream()
                .map(secret -> new Field(POD + "/imagePullSecrets", secret.getName()))
                .filter(field -> belongsOnlyTo(field, AgentFields::isInjector))
                .forEach(fields::add);
    }

    Injection removal() {
        for (Field field : fields) {
            if (field.isItem()) {
                patch.at(POD)
                        .withArray(field.parent().substring(POD.length()))
                        .addObject()
                        .put("name", field.name())
                        .put("$patch", "delete");
            } else {
                patch.at(field.parent()).putNull(field.name());
            }
        }
        patch.at("/metadata/annotations").putNull(RemovalConsent.ANNOTATION);
        patch.managers.removeIf(AgentFields::isInjector);
        return new Injection.Remove(workload, patch.json());
    }

    /** Takes copied fields back, so that the next apply removes those that are no longer wanted. Empty if there are none. */
    Optional<Injection> reclaim() {
        List<ObjectNode> copiers =
                patch.managers.stream().filter(AgentFields::hasCopiedAgent).toList();
        if (copiers.isEmpty()) {
            return Optional.empty();
        }
        if (patch.managers.stream().noneMatch(AgentFields::isInjector)) {
            patch.managers.add(copiers.getFirst()
                    .deepCopy()
                    .put("manager", Injection.FIELD_MANAGER)
                    .put("operation", "Apply")
                    .without("fieldsV1"));
        }
        ObjectNode injector = patch.managers.stream()
                .filter(AgentFields::isInjector)
                .findFirst()
                .orElseThrow();
        for (Field field : fields) {
            String parent = WorkloadPatch.owned(field.parent());
            copiers.stream()
                    .filter(copier -> !field.in(copier).isMissingNode())
                    .forEach(copier -> injector.withObject(parent)
                            .set(field.key(), copier.withObject(parent).remove(field.key())));
        }
        return Optional.of(new Injection.CleanUp(workload, patch.json()));
    }

    private boolean belongsOnlyTo(Field field, Predicate<JsonNode> allowed) {
        List<ObjectNode> owners = patch.managers.stream()
                .filter(manager -> !field.in(manager).isMissingNode())
                .toList();
        return !owners.isEmpty() && owners.stream().allMatch(allowed);
    }

    private static boolean isInjector(JsonNode manager) {
        return manager.path("manager").asText().equals(Injection.FIELD_MANAGER);
    }

    /** An owner who only adjusts the agent has no reason to set its restart policy. */
    private static boolean hasCopiedAgent(JsonNode manager) {
        return !isInjector(manager)
                && new Field(POD + "/initContainers", AgentContainer.NAME)
                        .in(manager)
                        .has("f:restartPolicy");
    }
}
