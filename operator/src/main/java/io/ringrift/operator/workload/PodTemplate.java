package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Platform;
import io.ringrift.operator.model.ServerDefaults;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.secrets.ClusterSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The user's pod with the agent in it.
 *
 * <p>With a workload, the agent is a native sidecar: the first init container, restarted for ever, so that it is there
 * before the workload starts and until after it has ended. Without one it is the pod's only container.
 *
 * <p>What comes out depends on what {@link TemplateDigest} covers, whose change rolls every pod, and on the {@link Platform} and
 * {@code spec.commonMetadata}, whose change rolls none. It
 * must not depend on anything else, least of all the stage.
 */
public final class PodTemplate {

    /** The agent says goodbye and hands over leadership within this time. */
    private static final long LEAVE_SECONDS = 10;

    /** Kubernetes' own default. */
    private static final long GRACE_SECONDS = 30;

    private static final String TOKEN = "RINGRIFT_CLUSTER_AUTH_TOKEN";
    private static final String TOKEN_FILE = "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE";

    private PodTemplate() {}

    public static PodTemplateSpec of(ClusterModel model) {
        PodTemplateSpec wanted = model.spec().template() == null
                ? new PodTemplateSpec()
                : model.spec().template();
        PodSpec workload = wanted.getSpec() == null ? new PodSpec() : ServerDefaults.in(wanted.getSpec());
        return new PodTemplateSpecBuilder()
                .withMetadata(metadata(model))
                .withSpec(spec(model, workload))
                .build();
    }

    /**
     * The user's labels and annotations, but none that begin with ringrift.io/: those say who belongs to a cluster and who
     * leads it. The app.kubernetes.io labels are the user's where set: they name the workload, which the pod is about.
     */
    public static ObjectMeta metadata(ClusterModel model) {
        ObjectMeta users = Optional.ofNullable(model.spec().template())
                .map(PodTemplateSpec::getMetadata)
                .orElseGet(ObjectMeta::new);
        ObjectMeta common = model.metadata(model.name());
        var labels = new TreeMap<>(common.getLabels());
        labels.putAll(withoutOurs(users.getLabels()));
        var wanted = new TreeMap<>(common.getAnnotations());
        wanted.putAll(withoutOurs(users.getAnnotations()));
        Map<String, String> annotations = PodAnnotations.with(model, wanted);
        String digest = TemplateDigest.of(model);
        annotations.put(Labels.TEMPLATE, digest);
        TracerOptOut optOut = TracerOptOut.of(model, digest);
        optOut.labels().forEach(labels::putIfAbsent);
        optOut.annotations().forEach(annotations::putIfAbsent);
        return new ObjectMetaBuilder(users)
                .withLabels(labels)
                .withAnnotations(annotations)
                .build();
    }

    private static Map<String, String> withoutOurs(Map<String, String> entries) {
        var kept = new TreeMap<String, String>();
        if (entries != null) {
            kept.putAll(entries);
        }
        kept.keySet().removeIf(key -> key.startsWith(Labels.PREFIX));
        return kept;
    }

    private static PodSpec spec(ClusterModel model, PodSpec workload) {
        Container agent = AgentContainer.of(model, workload);
        boolean alone = workload.getContainers().isEmpty();
        List<Container> containers = alone ? List.of(agent) : connected(model, workload.getContainers());
        Stream<Container> sidecar = alone
                ? Stream.empty()
                : Stream.of(
                        new ContainerBuilder(agent).withRestartPolicy("Always").build());
        var spec = new PodSpecBuilder(workload)
                .withInitContainers(Stream.concat(sidecar, connected(model, workload.getInitContainers()).stream())
                        .toList())
                .withContainers(containers)
                .addAllToVolumes(AgentVolumes.volumes(model))
                .withTerminationGracePeriodSeconds(graceSeconds(workload))
                .withSecurityContext(securityContext(model, workload))
                .withAffinity(VoterSpreading.of(model, workload.getAffinity()))
                .withImagePullSecrets(pullSecrets(model, workload.getImagePullSecrets()));
        if (alone && workload.getAutomountServiceAccountToken() == null) {
            // The agent has no use for one. What a workload gets is between its owner and Kubernetes.
            spec.withAutomountServiceAccountToken(false);
        }
        if (workload.getServiceAccountName() == null && workload.getServiceAccount() == null && hasAccount(model)) {
            // The API server keeps the name in this older field too, and fills the newer one from it until both are
            // empty.
            spec.withServiceAccount("");
        }
        if (workload.getDnsPolicy() == null && Boolean.TRUE.equals(workload.getHostNetwork())) {
            // Kubernetes' own default would ask the node's resolver, which knows no member by name.
            spec.withDnsPolicy("ClusterFirstWithHostNet");
        }
        if (workload.getEnableServiceLinks() == null) {
            // Kubernetes would set variables such as RINGRIFT_PORT for a Service of that name, which are no keys of
            // ours.
            spec.withEnableServiceLinks(false);
        }
        return spec.build();
    }

    private static boolean hasAccount(ClusterModel model) {
        return model.existing()
                .map(workload -> workload.getSpec().getTemplate().getSpec().getServiceAccountName())
                .isPresent();
    }

    /** The user's, and then those of the platform that are not among them: they are told apart by name. */
    private static List<LocalObjectReference> pullSecrets(ClusterModel model, List<LocalObjectReference> users) {
        return Stream.concat(
                        users.stream().map(LocalObjectReference::getName), model.platform().imagePullSecrets().stream())
                .distinct()
                .map(LocalObjectReference::new)
                .toList();
    }

    private static long graceSeconds(PodSpec workload) {
        Long wanted = workload.getTerminationGracePeriodSeconds();
        return wanted == null ? GRACE_SECONDS : Math.max(wanted, LEAVE_SECONDS);
    }

    /** Adds the fsGroup that {@link VolumeAccess} asks for. */
    private static PodSecurityContext securityContext(ClusterModel model, PodSpec workload) {
        PodSecurityContext wanted = workload.getSecurityContext();
        Long group = AgentIds.of(model, workload).volumeGroup();
        if (group == null) {
            return wanted;
        }
        var context = wanted == null ? new PodSecurityContextBuilder() : new PodSecurityContextBuilder(wanted);
        context.withFsGroup(group);
        if (context.getFsGroupChangePolicy() == null) {
            context.withFsGroupChangePolicy("OnRootMismatch");
        }
        return context.build();
    }

    private static List<Container> connected(ClusterModel model, List<Container> containers) {
        return containers.stream()
                .map(container -> new ContainerBuilder(container)
                        .withEnv(environment(model, container.getEnv()))
                        .build())
                .map(container -> takesTokenFile(model, container) ? withTokenFile(container) : container)
                .toList();
    }

    /**
     * Clients prefer the file, so it would override a token that the user has set. A mount of the user's above ours may
     * be read-only, and the container would not start.
     */
    private static boolean takesTokenFile(ClusterModel model, Container container) {
        return container.getEnv().contains(token(model))
                && container.getEnv().stream().noneMatch(variable -> TOKEN_FILE.equals(variable.getName()))
                && container.getVolumeMounts().stream()
                        .map(mount -> String.valueOf(mount.getMountPath()).replaceAll("/*$", "/"))
                        .noneMatch(path -> (AgentVolumes.TOKEN_RING_PATH + "/").startsWith(path));
    }

    private static Container withTokenFile(Container container) {
        return new ContainerBuilder(container)
                .addToEnv(0, new EnvVar(TOKEN_FILE, AgentVolumes.TOKEN_RING_PATH + "/" + ClusterSecrets.TOKEN, null))
                .addToVolumeMounts(AgentVolumes.tokenRing())
                .build();
    }

    /** How the workload reaches its agent, and which member it is: before the user's own variables, so that those may refer to it. */
    private static List<EnvVar> environment(ClusterModel model, List<EnvVar> wanted) {
        var environment = new ArrayList<EnvVar>();
        Stream.of(url(model), token(model), AgentContainer.nodeId())
                .filter(ours ->
                        wanted.stream().noneMatch(theirs -> theirs.getName().equals(ours.getName())))
                .forEach(environment::add);
        environment.addAll(wanted);
        return environment;
    }

    private static EnvVar url(ClusterModel model) {
        return new EnvVarBuilder()
                .withName("RINGRIFT_URL")
                .withValue("http://127.0.0.1:" + model.spec().ports().http())
                .build();
    }

    private static EnvVar token(ClusterModel model) {
        return new EnvVarBuilder()
                .withName(TOKEN)
                .withNewValueFrom()
                .withNewSecretKeyRef()
                .withName(model.credentialSecret())
                .withKey(ClusterSecrets.TOKEN)
                .endSecretKeyRef()
                .endValueFrom()
                .build();
    }
}
