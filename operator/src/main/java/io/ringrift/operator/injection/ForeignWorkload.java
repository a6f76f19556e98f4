package io.ringrift.operator.injection;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Ordinals;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.workload.AgentContainer;
import io.ringrift.operator.workload.AgentVolumes;
import io.ringrift.operator.workload.PodAnnotations;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A workload that somebody else owns and that gets the agent: whether it may have it, whether it has it, and what has to be applied to it
 * so that it has.
 *
 * <p>Only its owner decides: the annotation {@value #INVITATION} on the workload names the cluster. Who may make a RingRiftCluster may not
 * for that alone put a container into any workload of the namespace.
 */
public final class ForeignWorkload {
    /** On the workload, as an annotation: the name of the RingRiftCluster whose agent it is to get. */
    public static final String INVITATION = RingRiftCluster.GROUP + "/inject";

    /** Keeps a resource until no pod has its agent: the volumes that the sidecar mounts go with the resource. */
    public static final String FINALIZER = RingRiftCluster.GROUP + "/workload";

    private ForeignWorkload() {}

    /** How a workload and a cluster stand to each other. */
    public sealed interface State {
        /** Nothing can be applied, for that reason: one word and a sentence. */
        record NotPossible(String reason, String sentence) implements State {}

        /** Its owner has agreed. */
        record Invited(StatefulSet workload) implements State {}
    }

    /**
     * @param found the workload as it is stored; empty: there is none
     * @return empty: the resource refers to no workload
     */
    public static Optional<State> state(RingRiftCluster cluster, Optional<StatefulSet> found) {
        return Optional.ofNullable(cluster.getSpec().workloadRef())
                .map(reference -> RemovalConsent.explain(judged(cluster, found), cluster, found));
    }

    private static State judged(RingRiftCluster cluster, Optional<StatefulSet> found) {
        String cause = cluster.getMetadata().getName();
        String name = cluster.getSpec().workloadRef().name();
        if (found.isEmpty()) {
            return new State.NotPossible("NotFound", "There is no StatefulSet " + name + " in this namespace.");
        }
        StatefulSet workload = found.get();
        if (workload.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getKind().equals(RingRiftCluster.KIND))) {
            return new State.NotPossible(
                    "HasAgent", "StatefulSet " + name + " belongs to a RingRiftCluster and already has the agent.");
        }
        if (!cause.equals(entries(workload.getMetadata().getAnnotations()).get(INVITATION))) {
            return new State.NotPossible(
                    "NotInvited",
                    "StatefulSet " + name
                            + " has not enabled agent injection for this resource. To enable it, add this annotation to its manifest, or run: kubectl"
                            + " annotate statefulset -n "
                            + cluster.getMetadata().getNamespace() + " " + name + " "
                            + INVITATION + "=" + cause + " --field-manager=on-call");
        }
        Integer first = workload.getSpec().getOrdinals() == null
                ? null
                : workload.getSpec().getOrdinals().getStart();
        if (first != null && first != 0) {
            return new State.NotPossible(
                    "OrdinalsNotFromZero",
                    "StatefulSet " + name + " has spec.ordinals.start " + first + ": it must be 0.");
        }
        // A workload that has the agent keeps it, because its removal would change the template too.
        Optional<String> strategy = UnknownStrategy.of(workload);
        if (strategy.isPresent() && !hasAgentOf(cause, workload)) {
            return new State.NotPossible(UnknownStrategy.REASON, strategy.get() + ".");
        }
        return new State.Invited(workload);
    }

    /**
     * The cluster with as many members as its workload has pods: how many there are is its owner's business. Without any, its voters
     * remain members, so that they need not change.
     */
    public static RingRiftCluster sized(RingRiftCluster cluster, Optional<StatefulSet> found) {
        Integer replicas =
                found.map(workload -> workload.getSpec().getReplicas()).orElse(null);
        return replicas == null
                ? cluster
                : cluster.withSpec(cluster.getSpec().withReplicas(replicas > 0 ? replicas : upToLastVoter(cluster)));
    }

    private static int upToLastVoter(RingRiftCluster cluster) {
        List<String> recorded = Optional.ofNullable(cluster.knownStatus().rollout())
                .map(RolloutStatus::voters)
                .orElse(List.of());
        int named = Ordinals.replicasFor(cluster.getSpec().consensus().voterNames());
        return Math.max(1, Math.max(named, Ordinals.replicasFor(recorded)));
    }

    public static boolean isScaledToZero(StatefulSet workload) {
        return Objects.equals(workload.getSpec().getReplicas(), 0);
    }

    /**
     * Whether the agent is in it as it is wanted. What its owner has changed of our fields since stays: it was meant.
     */
    public static boolean isApplied(ClusterModel model, StatefulSet workload) {
        PodTemplateSpec template = workload.getSpec().getTemplate();
        return hasAgentOf(model.name(), workload)
                && TemplateDigest.of(model).equals(annotations(template).get(Labels.TEMPLATE))
                && template.getSpec().getInitContainers().stream()
                        .map(Container::getName)
                        .anyMatch(AgentContainer.NAME::equals)
                && !isFromAnotherNamespace(model, template);
    }

    /** The digest leaves out the namespace, so a workload that was restored into another one still has the right one. */
    private static boolean isFromAnotherNamespace(ClusterModel model, PodTemplateSpec template) {
        return PodAgent.variable(template.getSpec(), PodAgent.CLUSTER_NAME)
                .filter(name -> name.endsWith("/" + model.name()) && !name.equals(model.qualifiedName()))
                .isPresent();
    }

    /** Whether that cluster's agent was applied to it. */
    public static boolean hasAgentOf(String cluster, StatefulSet workload) {
        return Labels.cluster(workload.getSpec().getTemplate().getMetadata())
                .filter(cluster::equals)
                .isPresent();
    }

    /**
     * What has to be applied to a workload so that it has the agent: a sidecar, its volumes, a label on the workload, by which it is
     * watched, and on its pods. Nothing of the owner's own containers: an entry that names one would keep it from being renamed or removed.
     */
    public static StatefulSet withAgent(ClusterModel model, StatefulSet workload) {
        PodTemplateSpec template = workload.getSpec().getTemplate();
        return new StatefulSetBuilder()
                .withNewMetadata()
                .withNamespace(workload.getMetadata().getNamespace())
                .withName(workload.getMetadata().getName())
                .withUid(workload.getMetadata().getUid())
                .addToLabels(model.selector())
                .endMetadata()
                .withNewSpec()
                .withNewTemplate()
                .withNewMetadata()
                .addToLabels(model.selector())
                .addToAnnotations(PodAnnotations.beside(model, annotations(template)))
                .addToAnnotations(Labels.TEMPLATE, TemplateDigest.of(model))
                .endMetadata()
                .withNewSpec()
                .withInitContainers(new ContainerBuilder(AgentContainer.of(model, template.getSpec()))
                        .withRestartPolicy("Always")
                        .build())
                .withImagePullSecrets(model.platform().imagePullSecrets().stream()
                        .map(LocalObjectReference::new)
                        .toList())
                .withVolumes(AgentVolumes.volumes(model))
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }

    private static Map<String, String> annotations(PodTemplateSpec template) {
        return template.getMetadata() == null
                ? Map.of()
                : entries(template.getMetadata().getAnnotations());
    }

    private static Map<String, String> entries(Map<String, String> entries) {
        return entries == null ? Map.of() : entries;
    }
}
