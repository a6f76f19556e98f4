package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.ringrift.operator.model.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Finds that somebody has applied their own Service or certificate over the operator's, under the same name. Pure. */
public final class NameCollision {

    private static final String CERTIFICATE = "tls.crt";

    private NameCollision() {}

    /** The fields that show what an object is for, and that the operator is about to change. */
    public static List<String> changedFields(HasMetadata wanted, HasMetadata live) {
        List<String> fields = new ArrayList<>();
        if (wanted instanceof Service ours && live instanceof Service stored) {
            if (!Objects.equals(ours.getSpec().getType(), stored.getSpec().getType())) {
                fields.add("type");
            }
            if (!ours.getSpec().getSelector().equals(stored.getSpec().getSelector())) {
                fields.add("selector");
            }
        } else if (wanted instanceof Secret ours
                && live instanceof Secret stored
                && ours.getData().containsKey(CERTIFICATE)
                && !ours.getData().get(CERTIFICATE).equals(stored.getData().get(CERTIFICATE))) {
            fields.add(CERTIFICATE);
        }
        return fields;
    }

    /**
     * Returns the warning if others have taken such fields from the operator.
     *
     * @param live with its managed fields
     */
    public static Optional<Transition> warning(String cluster, HasMetadata wanted, HasMetadata live) {
        List<ManagedFieldsEntry> entries = live.getMetadata().getManagedFields();
        List<ManagedFieldsEntry> ours = entries.stream()
                .filter(entry -> ObjectApplier.FIELD_MANAGER.equals(entry.getManager()))
                .toList();
        List<String> taken = changedFields(wanted, live).stream()
                .filter(field -> ours.stream().noneMatch(entry -> owns(entry, field)))
                .toList();
        List<String> writers = entries.stream()
                .filter(entry -> taken.stream().anyMatch(field -> owns(entry, field)))
                .map(ManagedFieldsEntry::getManager)
                .distinct()
                .toList();
        // All fields of a restored object belong to the tool that restored it.
        if (ours.isEmpty() || writers.isEmpty()) {
            return Optional.empty();
        }
        String theirs = wanted instanceof Service
                ? "Rename your Service"
                : "Rename your Secret (secretName in the Ingress or Certificate)";
        return Optional.of(new Transition(
                true,
                "NameCollision",
                String.join(" and ", writers) + " wrote " + String.join(" and ", taken) + " of " + wanted.getKind()
                        + " " + wanted.getMetadata().getName()
                        + ", which the agents need, so the operator has overwritten that. " + theirs
                        + ", or create the RingRiftCluster under another name, such as " + cluster + "-ring."));
    }

    private static boolean owns(ManagedFieldsEntry entry, String field) {
        String parent = field.equals(CERTIFICATE) ? "f:data" : "f:spec";
        return entry.getFieldsV1() != null
                && entry.getFieldsV1().getAdditionalProperties().get(parent) instanceof Map<?, ?> fields
                && fields.containsKey("f:" + field);
    }
}
