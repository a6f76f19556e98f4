package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.ringrift.operator.api.StorageSpec;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.Quantities;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The volume claim templates of a cluster's StatefulSet: the agent's, and those of the workload. Pure. */
public final class ClaimTemplates {
    static final String STORAGE = "storage";

    private ClaimTemplates() {}

    /** The templates to apply. Those of an existing StatefulSet are immutable, so they stay as they are. */
    public static List<PersistentVolumeClaim> of(ClusterModel model) {
        List<PersistentVolumeClaim> existing = existing(model);
        return existing.isEmpty() ? wanted(model) : existing;
    }

    /** The templates that the resource asks for. */
    static List<PersistentVolumeClaim> wanted(ClusterModel model) {
        return Stream.concat(
                        Stream.ofNullable(model.spec().storage()).map(storage -> forAgent(model, storage)),
                        model.spec().knownClaimTemplates().stream().map(template -> forWorkload(model, template)))
                .toList();
    }

    /** The templates of the existing StatefulSet. */
    public static List<PersistentVolumeClaim> existing(ClusterModel model) {
        return model.existing()
                .map(workload -> workload.getSpec().getVolumeClaimTemplates())
                .orElse(List.of());
    }

    /** The wanted templates that the existing StatefulSet lacks. */
    public static List<PersistentVolumeClaim> added(ClusterModel model) {
        return wanted(model).stream()
                .filter(template -> named(existing(model), name(template)).isEmpty())
                .toList();
    }

    static Optional<PersistentVolumeClaim> named(List<PersistentVolumeClaim> templates, String name) {
        return templates.stream()
                .filter(template -> name(template).equals(name))
                .findFirst();
    }

    /** The name of the template that a claim was made from; empty if it is not the claim of a member. */
    static Optional<String> templateOf(ClusterModel model, PersistentVolumeClaim claim) {
        Matcher name = Pattern.compile("(.+)-" + Pattern.quote(model.name()) + "-[0-9]+")
                .matcher(name(claim));
        return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }

    static boolean isMadeFrom(ClusterModel model, PersistentVolumeClaim claim, PersistentVolumeClaim template) {
        return templateOf(model, claim).filter(name(template)::equals).isPresent();
    }

    /** The member's claim, as the StatefulSet's controller makes it. */
    public static PersistentVolumeClaim claimOf(ClusterModel model, PersistentVolumeClaim template, String member) {
        return new PersistentVolumeClaimBuilder(template)
                .editMetadata()
                .withNamespace(model.namespace())
                .withName(claimName(template, member))
                .addToLabels(model.selector())
                .endMetadata()
                .withStatus(null)
                .build();
    }

    static String claimName(PersistentVolumeClaim template, String member) {
        return name(template) + "-" + member;
    }

    static String name(PersistentVolumeClaim claim) {
        return claim.getMetadata().getName();
    }

    static Quantity size(PersistentVolumeClaim claim) {
        return claim.getSpec().getResources().getRequests().get(STORAGE);
    }

    static boolean isLess(Quantity one, Quantity other) {
        return one.getNumericalAmount().compareTo(other.getNumericalAmount()) < 0;
    }

    private static PersistentVolumeClaim forAgent(ClusterModel model, StorageSpec storage) {
        PersistentVolumeClaimSpec spec = new PersistentVolumeClaimSpecBuilder()
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName(storage.storageClassName())
                .withNewResources()
                .addToRequests(STORAGE, new Quantity(storage.size()))
                .endResources()
                .build();
        var metadata = new ObjectMeta();
        metadata.setName(PodAgent.DATA_VOLUME);
        return template(model, metadata, spec, StorageOrigin.of(storage));
    }

    private static PersistentVolumeClaim forWorkload(ClusterModel model, PersistentVolumeClaim template) {
        return template(model, template.getMetadata(), template.getSpec(), StorageOrigin.ofTemplate(template));
    }

    /** Server-side apply treats all templates as one value, so this spells out what the API server would fill in. */
    private static PersistentVolumeClaim template(
            ClusterModel model, ObjectMeta users, PersistentVolumeClaimSpec spec, Map<String, String> origin) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(users.getName())
                .withLabels(Labels.ofClaim(model.name()))
                .addToLabels(users.getLabels())
                .addToLabels(Labels.MANAGED_BY, Labels.OPERATOR)
                .addToAnnotations("argocd.argoproj.io/sync-options", "Prune=false")
                .addToAnnotations(users.getAnnotations())
                .addToAnnotations(origin)
                .endMetadata()
                .withNewSpecLike(spec)
                .withVolumeMode(Objects.requireNonNullElse(spec.getVolumeMode(), "Filesystem"))
                .editResources()
                .addToRequests(
                        STORAGE,
                        Quantities.canonical(spec.getResources().getRequests().get(STORAGE)))
                .endResources()
                .endSpec()
                .withNewStatus()
                .withPhase("Pending")
                .endStatus()
                .build();
    }
}
