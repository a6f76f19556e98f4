package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.api.ServiceSettings;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The ways to a cluster: any ready member, each member by name, and the leader.
 *
 * <p>Target ports are numbers. A name would be looked up among the containers of the workload first, which may well have a
 * port called http too.
 */
public final class DesiredServices {

    private DesiredServices() {}

    public static List<Service> of(ClusterModel model) {
        // The one that pods need comes first, in case a quota allows fewer than three.
        return List.of(peers(model), any(model), leader(model));
    }

    /** Empty without {@code spec.outside}. */
    public static Optional<Service> outside(ClusterModel model) {
        return Optional.ofNullable(model.spec().outside())
                .map(outside -> new ServiceBuilder()
                        .withNewMetadataLike(model.metadata(model.outsideService()))
                        .addToAnnotations(new TreeMap<>(outside.annotations()))
                        .endMetadata()
                        .withNewSpec()
                        .withType(outside.serviceType().token())
                        .withSelector(model.selector())
                        .addNewPortLike(port("https", "TCP", outside.port()))
                        .withAppProtocol("https")
                        .endPort()
                        .endSpec()
                        .build());
    }

    private static Service any(ClusterModel model) {
        ServiceSettings settings = Objects.requireNonNullElse(model.spec().service(), ServiceSettings.UNSET);
        return new ServiceBuilder()
                .withNewMetadataLike(model.metadata(model.name()))
                .addToAnnotations(new TreeMap<>(settings.annotations()))
                .endMetadata()
                .withNewSpec()
                .withType(settings.type().token())
                .withSelector(model.selector())
                .withPorts(http(model))
                .endSpec()
                .build();
    }

    /** Names resolve before pods are ready: members must find each other in order to become ready. */
    private static Service peers(ClusterModel model) {
        PortsSpec ports = model.spec().ports();
        return new ServiceBuilder()
                .withMetadata(model.metadata(model.peersService()))
                .withNewSpec()
                .withType("ClusterIP")
                .withClusterIP("None")
                .withPublishNotReadyAddresses(true)
                .withSelector(model.selector())
                .withPorts(http(model), port("swim", "UDP", ports.swim()), port("raft", "TCP", ports.raft()))
                .endSpec()
                .build();
    }

    /**
     * The leader leads whether or not its workload is ready, and until it has handed over, which may be after its pod was deleted. Who leads no more
     * loses the label.
     */
    private static Service leader(ClusterModel model) {
        var selector = new TreeMap<>(model.selector());
        selector.put(Labels.ROLE, Labels.ROLE_LEADER);
        return new ServiceBuilder()
                .withMetadata(model.metadata(model.leaderService()))
                .withNewSpec()
                .withType("ClusterIP")
                .withPublishNotReadyAddresses(true)
                .withSelector(selector)
                .withPorts(http(model))
                .endSpec()
                .build();
    }

    /** Service meshes take a port for what its name says, unless it says itself what it speaks. */
    private static ServicePort http(ClusterModel model) {
        ServicePort port = port("http", "TCP", model.spec().ports().http());
        if (model.spec().security().tls()) {
            port.setAppProtocol("https");
        }
        return port;
    }

    private static ServicePort port(String name, String protocol, int number) {
        return new ServicePortBuilder()
                .withName(name)
                .withProtocol(protocol)
                .withPort(number)
                .withTargetPort(new IntOrString(number))
                .build();
    }
}
