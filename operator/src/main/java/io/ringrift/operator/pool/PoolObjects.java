package io.ringrift.operator.pool;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Digest;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Platform;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.workload.DesiredNetworkPolicy;
import io.ringrift.operator.workload.DesiredPodMonitor;
import io.ringrift.operator.workload.PodTemplate;
import io.ringrift.operator.workload.TemplateDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The pods and other objects of a pool. None of them carries {@link Labels#CLUSTER}, so the cluster's Services,
 * StatefulSet, budget and reconciler do not see them. Pure.
 */
public final class PoolObjects {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RingRiftPool pool;
    private final ClusterModel members;
    private final ClusterModel model;

    /** For a pool and a cluster that have passed validation. */
    public PoolObjects(RingRiftPool pool, RingRiftCluster cluster, String agentImage, Platform platform) {
        this.pool = pool;
        this.members = ClusterModel.of(cluster, agentImage);
        this.model = ClusterModel.of(withTemplate(cluster, pool.getSpec().template(), agentImage), agentImage)
                .on(platform);
    }

    /** A pod with another digest is replaced. A re-created cluster has another credential, so its uid counts too. */
    public String digest() {
        return Digest.of(TemplateDigest.of(model) + model.uid());
    }

    /** Returns a pod of this name, which its kubelet will give the configuration of that generation. */
    public Pod pod(String name, long generation) {
        PodTemplateSpec template = PodTemplate.of(model);
        PodSpec spec = template.getSpec();
        // Pool pods may be packed closely, so that a node autoscaler can give up whole nodes.
        spec.setAffinity(Optional.ofNullable(pool.getSpec().template())
                .map(own -> own.getSpec().getAffinity())
                .orElse(null));
        PodAgent.in(spec).orElseThrow().getEnv().add(new EnvVar("RINGRIFT_POOL", name(), null));
        return new PodBuilder()
                .withMetadata(metadata(name, template.getMetadata()))
                .editMetadata()
                .addToAnnotations(Labels.TEMPLATE, digest())
                .addToAnnotations(PodObservation.TOUCH_ANNOTATION, Long.toString(generation))
                .endMetadata()
                .withSpec(spec)
                .build();
    }

    /** Returns the labels and annotations that the template and {@code spec.commonMetadata} give a new pod. */
    public ObjectMeta podMetadata() {
        return PodTemplate.metadata(model);
    }

    /**
     * One policy protects the pool's pods as the cluster's protects the members. The other opens the members' ports
     * to the pool; policies add up, so the cluster's own stays as it is.
     */
    public List<NetworkPolicy> networkPolicies() {
        if (!model.spec().security().networkPolicy()) {
            return List.of();
        }
        List<Map<String, String>> peers = List.of(model.selector(), Map.of(Labels.POOL_OF, model.name()));
        ObjectMeta common = model.metadata(model.name());
        List<String> names = policyNames(name());
        NetworkPolicy own =
                DesiredNetworkPolicy.of(model, metadata(names.get(0), common), Map.of(Labels.POOL, name()), peers);
        // The members of a workload that others own have no policy, and must not get one.
        return members.spec().workloadRef() != null
                ? List.of(own)
                : List.of(
                        own,
                        DesiredNetworkPolicy.of(members, metadata(names.get(1), common), members.selector(), peers));
    }

    /** The pool is its only owner, so that Kubernetes deletes it with the pool. */
    public GenericKubernetesResource podMonitor() {
        ObjectMeta metadata = metadata(name() + ".pool", model.metadata(model.name()));
        metadata.getOwnerReferences().removeIf(owner -> !owner.getKind().equals(RingRiftPool.KIND));
        return DesiredPodMonitor.ofPool(model, metadata, name());
    }

    /** The dot keeps these apart from the policies of clusters, whose names have none. */
    public static List<String> policyNames(String pool) {
        return List.of(pool + ".pool", pool + ".pool-peers");
    }

    /**
     * The cluster is a second owner. Otherwise a deletion of the pool in the foreground, as Argo CD makes it, would
     * have Kubernetes delete busy pods before they are drained.
     */
    private ObjectMeta metadata(String objectName, ObjectMeta common) {
        var ofPool = new OwnerReference(
                pool.getApiVersion(),
                null,
                true,
                RingRiftPool.KIND,
                name(),
                pool.getMetadata().getUid());
        var ofCluster =
                new OwnerReference(model.apiVersion(), null, null, RingRiftCluster.KIND, model.name(), model.uid());
        return new ObjectMetaBuilder()
                .withNamespace(model.namespace())
                .withName(objectName)
                .addToLabels(common.getLabels())
                .addToAnnotations(common.getAnnotations())
                .removeFromLabels(Labels.CLUSTER)
                .addToLabels(Labels.POOL, name())
                .addToLabels(Labels.POOL_OF, model.name())
                .withOwnerReferences(ofPool, ofCluster)
                .build();
    }

    private String name() {
        return pool.getMetadata().getName();
    }

    /** The cluster as it would be with the pool's pods: they get all its settings for the agent, but no volume. */
    private static RingRiftCluster withTemplate(RingRiftCluster cluster, PodTemplateSpec template, String agentImage) {
        ObjectNode spec = JSON.valueToTree(cluster.getSpec());
        spec.remove(List.of("storage", "volumeClaimTemplates", "workloadRef"));
        spec.set("template", JSON.valueToTree(template));
        spec.withObject("/agent").put("image", agentImage);
        var changed = new RingRiftCluster();
        changed.setMetadata(cluster.getMetadata());
        changed.setSpec(JSON.convertValue(spec, RingRiftClusterSpec.class));
        return changed;
    }
}
