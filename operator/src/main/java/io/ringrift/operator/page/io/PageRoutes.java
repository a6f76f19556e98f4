package io.ringrift.operator.page.io;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.Cache;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.page.ClusterList;
import io.ringrift.operator.page.ClusterList.Brief;
import io.ringrift.operator.page.ClusterList.Detail;
import io.ringrift.operator.pool.io.PoolController;
import io.ringrift.operator.runtime.Leadership;
import io.ringrift.operator.runtime.OperatorConfig;
import io.ringrift.operator.runtime.PageAccess;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The live page of all clusters and the JSON that it reads: {@code GET /ui}, {@code /status} and {@code /status/NAMESPACE/NAME}. From the
 * operator's own cache: no request reaches the API server.
 */
@Singleton
final class PageRoutes {
    /** However many look, a list is made so often at most, and in a twentieth of the time: thousands of clusters are packed in the cache. */
    private static final Duration LIST_AGAIN = Duration.ofSeconds(1);

    private static final int PART_OF_TIME = 20;

    private static final Comparator<ResourceID> BY_NAME = Comparator.comparing(
                    (ResourceID id) -> id.getNamespace().orElse(""))
            .thenComparing(ResourceID::getName);

    private final Instance<Operator> operator;
    private final KubernetesClient client;
    private final PageAccess access;
    private final AgentSync agents;
    private final PoolController pools;
    private final Leadership leadership;
    private String list;
    private long listUntil;

    PageRoutes(
            Instance<Operator> operator,
            KubernetesClient client,
            AgentSync agents,
            PoolController pools,
            Leadership leadership,
            OperatorConfig config) {
        this.operator = operator;
        this.client = client;
        this.agents = agents;
        this.pools = pools;
        this.leadership = leadership;
        this.access = config.page();
    }

    void serve(@Observes Router router) {
        if (access == PageAccess.NONE) {
            return;
        }
        router.get("/ui").blockingHandler(guarded(PageResponses::page), false);
        router.get("/status").blockingHandler(guarded(context -> PageResponses.json(context, 200, list())), false);
        router.get("/status/:namespace/:name").blockingHandler(guarded(this::detail), false);
    }

    private Handler<RoutingContext> guarded(Handler<RoutingContext> handler) {
        return context -> {
            HttpServerRequest request = context.request();
            String host = request.authority() == null ? "" : request.authority().host();
            if (access.allows(request.remoteAddress().hostAddress(), host)) {
                handler.handle(context);
            } else {
                refuse(
                        context,
                        403,
                        "This page is only available through a port-forward: kubectl port-forward -n "
                                + leadership.namespace()
                                + " deployment/NAME 8080, then open http://localhost:8080/ui. The chart's value"
                                + " page.access opens it to the network.");
            }
        };
    }

    private void detail(RoutingContext context) {
        ResourceID id = new ResourceID(context.pathParam("name"), context.pathParam("namespace"));
        clusters()
                .flatMap(known -> known.get(id))
                .ifPresentOrElse(
                        cluster -> PageResponses.json(context, 200, written(detailOf(cluster))),
                        () -> refuse(
                                context,
                                404,
                                "This operator manages no RingRiftCluster with that namespace and name."));
    }

    private Detail detailOf(RingRiftCluster cluster) {
        ResourceID id = ResourceID.fromResource(cluster);
        Detail detail = Detail.of(cluster, agents.replies(id).orElse(Map.of()), agents.figures(id), pools.pools());
        return leadership
                .activeElsewhere()
                .map(pod -> detail.atStandby(leadership.namespace(), pod))
                .orElse(detail);
    }

    private synchronized String list() {
        long began = System.nanoTime();
        if (list == null || began - listUntil >= 0) {
            list = written(clusters().map(PageRoutes::brief).orElse(new ClusterList(List.of(), 0)));
            long now = System.nanoTime();
            listUntil = now + Math.max(LIST_AGAIN.toNanos(), PART_OF_TIME * (now - began));
        }
        return list;
    }

    private static ClusterList brief(Cache<RingRiftCluster> clusters) {
        List<ResourceID> all = clusters.keys().sorted(BY_NAME).toList();
        return new ClusterList(
                all.stream()
                        .limit(ClusterList.LONGEST)
                        .flatMap(id -> clusters.get(id).stream())
                        .map(Brief::of)
                        .toList(),
                all.size());
    }

    /** Empty until the operator has begun to watch. */
    private Optional<Cache<RingRiftCluster>> clusters() {
        return operator.get().getRegisteredControllers().stream()
                .filter(controller -> controller.getConfiguration().getResourceClass() == RingRiftCluster.class)
                .map(controller -> ((Controller<?>) controller).getEventSourceManager())
                .map(sources -> sources.getControllerEventSource())
                .findFirst()
                .map(PageRoutes::ofClusters);
    }

    @SuppressWarnings("unchecked") // its resource class was asked for
    private static Cache<RingRiftCluster> ofClusters(Cache<?> cache) {
        return (Cache<RingRiftCluster>) cache;
    }

    private String written(Object document) {
        return client.getKubernetesSerialization().asJson(document);
    }

    private void refuse(RoutingContext context, int status, String words) {
        PageResponses.json(context, status, written(Map.of("error", words)));
    }
}
