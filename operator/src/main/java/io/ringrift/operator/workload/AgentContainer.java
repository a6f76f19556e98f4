package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.ringrift.operator.api.ImagePullPolicy;
import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.model.AgentPorts;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.ServerDefaults;
import io.ringrift.operator.model.UnpublishedImage;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.secrets.ClusterSecrets;
import io.ringrift.operator.secrets.TokenRing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The agent as a container.
 *
 * <p>Only what is fixed for a pod's life is in here. Stage, modes, voters, tuning and log level reach the agent through
 * the mounted configuration ({@link RuntimeConfig}): any of them in here would restart every pod when it changes.
 */
public final class AgentContainer {
    /** The agent's container in every pod of a cluster. */
    public static final String NAME = PodAgent.CONTAINER;

    /**
     * Seconds that an agent has for an answer. One that gets next to no processor takes as many for a TLS handshake; given up and begun again each
     * second, none would ever end.
     *
     * <p>Such an agent must not be killed either: to start costs more than all that it does, so that it would never get further. With these probes one
     * that gets a hundredth of a processor starts, and one that hangs is killed after five minutes. Others lead and vote meanwhile.
     */
    private static final int UNHURRIED = 20;

    private AgentContainer() {}

    /** @param pod the workload's pod that it is for */
    public static Container of(ClusterModel model, PodSpec pod) {
        return new ContainerBuilder()
                .withName(NAME)
                .withImage(model.agentImage())
                .withImagePullPolicy(pullPolicy(model))
                .withPorts(AgentPorts.of(model.spec().ports()))
                .withEnv(environment(model))
                .withVolumeMounts(AgentVolumes.mounts(model))
                // "The process answers", never "there is a quorum": the workload starts only after it.
                .withStartupProbe(probe(model, "/health/startup", 1, UNHURRIED, 600))
                .withReadinessProbe(probe(model, "/health/ready", 5, 5, 3))
                .withLivenessProbe(probe(model, "/health/live", 10, UNHURRIED, 15))
                .withResources(resources(model))
                .withSecurityContext(securityContext(model, pod))
                .build();
    }

    private static String pullPolicy(ClusterModel model) {
        ImagePullPolicy wanted = model.spec().agent().imagePullPolicy();
        if (wanted != null) {
            return wanted.token();
        }
        if (!UnpublishedImage.is(model.agentImage())) {
            return model.platform().imagePullPolicy().token();
        }
        // An upgrade of the operator must not change a template, so it keeps its policy until its image changes.
        return unchangedAgent(model).map(Container::getImagePullPolicy).orElse(ImagePullPolicy.NEVER.token());
    }

    private static List<EnvVar> environment(ClusterModel model) {
        PortsSpec ports = model.spec().ports();
        var environment = new ArrayList<EnvVar>();
        environment.add(nodeId());
        environment.add(fromField("RINGRIFT_ADVERTISE_HOST", "status.podIP"));
        environment.add(value(PodAgent.CLUSTER_NAME, model.qualifiedName()));
        if (model.spec().takeOverDisksOf() != null) {
            environment.add(value(PodAgent.DISKS_OF, model.spec().takeOverDisksOf()));
        }
        environment.add(value("RINGRIFT_P2P_PORT", ports.http().toString()));
        environment.add(value("RINGRIFT_SWIM_PORT", ports.swim().toString()));
        environment.add(value("RINGRIFT_RAFT_PORT", ports.raft().toString()));
        environment.add(value("RINGRIFT_DATA_DIR", AgentVolumes.DATA_PATH));
        environment.add(value("RINGRIFT_CONFIG_DIR", AgentVolumes.CONFIG_PATH));
        environment.add(
                value("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", AgentVolumes.CREDENTIAL_PATH + "/" + ClusterSecrets.TOKEN));
        environment.add(value("RINGRIFT_TOKEN_RING_FILE", AgentVolumes.TOKEN_RING_PATH + "/" + TokenRing.KEY));
        if (model.spec().security().gossipEncryption()) {
            environment.add(
                    value("RINGRIFT_GOSSIP_KEYS_FILE", AgentVolumes.GOSSIP_PATH + "/" + ClusterSecrets.GOSSIP_KEYS));
        }
        if (model.spec().security().tls()) {
            environment.add(value("RINGRIFT_TLS_DIR", AgentVolumes.TLS_PATH));
        }
        // The only variable that wins over the flags of the image.
        AgentMemory.heapOption(model.spec().agent()).ifPresent(heap -> environment.add(value("_JAVA_OPTIONS", heap)));
        return environment;
    }

    /** The agent in the existing template, if it has the wanted image. */
    private static Optional<Container> unchangedAgent(ClusterModel model) {
        return model.existing()
                .flatMap(ClusterModel::agentIn)
                .filter(agent -> model.agentImage().equals(agent.getImage()));
    }

    private static EnvVar value(String name, String value) {
        return new EnvVarBuilder().withName(name).withValue(value).build();
    }

    /** The member that a pod is. */
    static EnvVar nodeId() {
        return fromField("RINGRIFT_NODE_ID", "metadata.name");
    }

    private static EnvVar fromField(String name, String path) {
        return new EnvVarBuilder()
                .withName(name)
                .withNewValueFrom()
                .withNewFieldRef("v1", path)
                .endValueFrom()
                .build();
    }

    private static Probe probe(ClusterModel model, String path, int periodSeconds, int timeoutSeconds, int failures) {
        return new ProbeBuilder()
                .withNewHttpGet()
                .withPath(path)
                .withPort(new IntOrString(AgentPorts.HTTP_PORT_NAME))
                .withScheme(model.spec().security().tls() ? "HTTPS" : "HTTP")
                .endHttpGet()
                .withPeriodSeconds(periodSeconds)
                .withTimeoutSeconds(timeoutSeconds)
                .withSuccessThreshold(1)
                .withFailureThreshold(failures)
                .build();
    }

    /**
     * No limit on CPU: throttling is what makes an agent accuse others falsely. What is requested is its weight when a node's cores are all
     * taken: too little, and it waits for hundreds of milliseconds to answer.
     */
    private static ResourceRequirements resources(ClusterModel model) {
        ResourceRequirements wanted = model.spec().agent().resources();
        if (wanted != null) {
            return ServerDefaults.in(wanted);
        }
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity("100m"))
                .addToRequests("memory", new Quantity("144Mi"))
                .addToLimits("memory", new Quantity("256Mi"))
                .build();
    }

    /**
     * What the pod security standard "restricted" asks of a container, and a root file system that cannot be written; each only where the user has
     * not said otherwise.
     */
    private static SecurityContext securityContext(ClusterModel model, PodSpec pod) {
        AgentIds ids = AgentIds.of(model, pod);
        SecurityContext wanted = model.spec().agent().securityContext();
        var context = wanted == null ? new SecurityContextBuilder() : new SecurityContextBuilder(wanted);
        context.withRunAsUser(ids.user()).withRunAsGroup(ids.group());
        boolean root = Long.valueOf(0).equals(ids.user());
        if (context.getRunAsNonRoot() == null) {
            context.withRunAsNonRoot(!root);
        }
        if (context.getReadOnlyRootFilesystem() == null) {
            context.withReadOnlyRootFilesystem(true);
        }
        if (context.getAllowPrivilegeEscalation() == null) {
            context.withAllowPrivilegeEscalation(false);
        }
        if (!context.hasCapabilities()) {
            context.withNewCapabilities().withDrop("ALL").endCapabilities();
            if (root && VolumeAccess.overridesModes(model, pod)) {
                // Many images run chown -R on their volume at each start, which takes the agent's files from it.
                context.editCapabilities().withAdd(VolumeAccess.OVERRIDE).endCapabilities();
            }
        }
        if (!context.hasSeccompProfile()) {
            context.withNewSeccompProfile().withType("RuntimeDefault").endSeccompProfile();
        }
        return context.build();
    }
}
