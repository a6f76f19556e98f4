package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeResourceRequirements;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.workload.AgentVolumes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks {@code spec.volumeClaimTemplates}. Kubernetes accepts a StatefulSet with bad ones, and then makes no pod. */
final class ClaimTemplateValidator {
    private static final Pattern VOLUME_NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    private ClaimTemplateValidator() {}

    static List<String> problems(RingRiftClusterSpec spec) {
        List<PersistentVolumeClaim> templates = spec.knownClaimTemplates();
        List<String> problems = new ArrayList<>();
        if (!templates.isEmpty() && spec.workloadRef() != null) {
            problems.add("spec.volumeClaimTemplates and spec.workloadRef are both set: put the claim templates into"
                    + " that workload");
        }
        Set<String> names = new HashSet<>();
        for (int index = 0; index < templates.size(); index++) {
            String path = "spec.volumeClaimTemplates[" + index + "]";
            PersistentVolumeClaim template = templates.get(index);
            metadata(path, Optional.ofNullable(template.getMetadata()).orElseGet(ObjectMeta::new), names, problems);
            spec(path, Optional.ofNullable(template.getSpec()).orElseGet(PersistentVolumeClaimSpec::new), problems);
        }
        return problems;
    }

    private static void metadata(String path, ObjectMeta metadata, Set<String> names, List<String> problems) {
        String name = metadata.getName();
        String subject = path + ".metadata.name is " + (name == null ? "missing" : name);
        if (name == null || !VOLUME_NAME.matcher(name).matches()) {
            problems.add(
                    subject + ": it must have 1 to 63 lower-case letters, digits and hyphens, such as checkpoints");
        } else if (AgentVolumes.isOurs(name) || !names.add(name)) {
            problems.add(subject + ": the agent or another template uses that name, choose another");
        }
        Stream.concat(metadata.getLabels().keySet().stream(), metadata.getAnnotations().keySet().stream())
                .filter(key -> key.startsWith(Labels.PREFIX))
                .forEach(key -> problems.add(path + ".metadata has " + key + ": the prefix " + Labels.PREFIX
                        + " is reserved for the operator"));
    }

    private static void spec(String path, PersistentVolumeClaimSpec spec, List<String> problems) {
        if (spec.getAccessModes().isEmpty()) {
            problems.add(path + ".spec.accessModes is missing: set it, for example to [ReadWriteOnce]");
        }
        Optional<Quantity> size = Optional.ofNullable(spec.getResources())
                .map(VolumeResourceRequirements::getRequests)
                .map(requests -> requests.get("storage"));
        if (size.filter(ClaimTemplateValidator::isPositive).isEmpty()) {
            problems.add(path + ".spec.resources.requests.storage is "
                    + size.map(Quantity::toString).orElse("missing") + ": it must be greater than 0, such as 10Gi");
        }
    }

    private static boolean isPositive(Quantity size) {
        try {
            return size.getNumericalAmount().signum() > 0;
        } catch (IllegalArgumentException | ArithmeticException e) {
            return false;
        }
    }
}
