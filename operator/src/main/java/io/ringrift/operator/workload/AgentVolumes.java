package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the agent finds under which path. Secrets and the ConfigMap are mounted whole: a mount by {@code subPath} would never show a
 * change. All names begin with {@code ringrift-}, out of the way of the workload's own volumes.
 */
public final class AgentVolumes {

    static final String CONFIG_PATH = "/etc/ringrift/config";
    static final String CREDENTIAL_PATH = "/etc/ringrift/credential";
    static final String TOKEN_RING_PATH = "/etc/ringrift/token-ring";
    static final String GOSSIP_PATH = "/etc/ringrift/gossip";
    static final String TLS_PATH = "/etc/ringrift/tls";
    static final String DATA_PATH = PodAgent.DATA_PATH;

    /** Where Kubernetes puts a service account's token, unless something else is there. */
    private static final String TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

    private static final String CONFIG = "ringrift-config";
    private static final String CREDENTIAL = "ringrift-credential";
    private static final String TOKEN_RING = "ringrift-token-ring";
    private static final String GOSSIP = "ringrift-gossip";
    private static final String TLS = "ringrift-tls";
    private static final String DATA = PodAgent.DATA_VOLUME;
    private static final String TMP = "ringrift-tmp";
    private static final String NO_TOKEN = "ringrift-no-token";

    /** Readable by all and writable by nobody: the containers that mount them may run as any user. */
    private static final int READ_ONLY = 0444;

    private AgentVolumes() {}

    /** Whether the operator adds a volume of that name to some pod. */
    public static boolean isOurs(String volume) {
        return Set.of(CONFIG, CREDENTIAL, TOKEN_RING, GOSSIP, TLS, DATA, TMP, NO_TOKEN)
                .contains(volume);
    }

    static List<VolumeMount> mounts(ClusterModel model) {
        var mounts = new ArrayList<VolumeMount>();
        mounts.add(readOnly(CONFIG, CONFIG_PATH));
        mounts.add(readOnly(CREDENTIAL, CREDENTIAL_PATH));
        mounts.add(tokenRing());
        if (model.spec().security().gossipEncryption()) {
            mounts.add(readOnly(GOSSIP, GOSSIP_PATH));
        }
        if (model.spec().security().tls()) {
            mounts.add(readOnly(TLS, TLS_PATH));
        }
        Optional<VolumeMount> owners = StateVolume.mount(model);
        owners.ifPresent(mounts::add);
        mounts.add(writable(DATA, owners.isPresent() ? StateVolume.FALLBACK_PATH : DATA_PATH));
        mounts.add(writable(TMP, "/tmp"));
        // The agent asks nothing of the API server; a workload beside it may.
        mounts.add(readOnly(NO_TOKEN, TOKEN_PATH));
        return mounts;
    }

    /** The workload mounts this too, so it never has a token before its own agent. */
    static VolumeMount tokenRing() {
        return readOnly(TOKEN_RING, TOKEN_RING_PATH);
    }

    public static List<Volume> volumes(ClusterModel model) {
        var volumes = new ArrayList<Volume>();
        volumes.add(new VolumeBuilder()
                .withName(CONFIG)
                .withNewConfigMap()
                .withName(model.runtimeConfigMap())
                .withDefaultMode(READ_ONLY)
                .endConfigMap()
                .build());
        volumes.add(secret(CREDENTIAL, model.credentialSecret()));
        volumes.add(secret(TOKEN_RING, model.tokenRingSecret()));
        if (model.spec().security().gossipEncryption()) {
            volumes.add(secret(GOSSIP, model.gossipSecret()));
        }
        if (model.spec().security().tls()) {
            volumes.add(secret(TLS, model.tlsSecret()));
        }
        if (model.spec().storage() == null) {
            volumes.add(emptyDir(DATA));
        }
        volumes.add(emptyDir(TMP));
        volumes.add(emptyDir(NO_TOKEN));
        return volumes;
    }

    /** Those of {@link #volumes} that lie on the node's own disk and that nobody misses when the pod moves. */
    static List<String> local(ClusterModel model) {
        return volumes(model).stream()
                .filter(volume -> volume.getEmptyDir() != null)
                .map(Volume::getName)
                .toList();
    }

    private static Volume secret(String volume, String secret) {
        return new VolumeBuilder()
                .withName(volume)
                .withNewSecret()
                .withSecretName(secret)
                .withDefaultMode(READ_ONLY)
                .endSecret()
                .build();
    }

    private static Volume emptyDir(String name) {
        return new VolumeBuilder()
                .withName(name)
                .withNewEmptyDir()
                .endEmptyDir()
                .build();
    }

    private static VolumeMount readOnly(String volume, String path) {
        return new VolumeMountBuilder()
                .withName(volume)
                .withMountPath(path)
                .withReadOnly(true)
                .build();
    }

    private static VolumeMount writable(String volume, String path) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path).build();
    }
}
