package io.ringrift.operator.local;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.page.ClusterList;
import io.ringrift.operator.page.ClusterList.Brief;
import io.ringrift.operator.page.ClusterList.Detail;
import io.ringrift.operator.page.io.PageResponses;
import io.ringrift.operator.runtime.PageAccess;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** The operator's live page, for the one local cluster. */
final class LocalPage {
    private LocalPage() {}

    static void serve(Vertx vertx, int port, LocalCluster cluster, AgentSync agents) {
        Router router = Router.router(vertx);
        router.route().handler(LocalPage::requireLoopbackName);
        router.get("/").handler(context -> context.redirect("/ui"));
        router.get("/ui").blockingHandler(PageResponses::page);
        router.get("/status")
                .blockingHandler(context -> send(
                        context,
                        200,
                        new ClusterList(List.of(Brief.of(cluster.snapshot().resource())), 1)));
        router.get("/status/:namespace/:name").blockingHandler(context -> {
            Snapshot now = cluster.snapshot();
            ResourceID id = ResourceID.fromResource(now.resource());
            if (id.equals(new ResourceID(context.pathParam("name"), context.pathParam("namespace")))) {
                Detail detail = Detail.of(now.resource(), now.seen().replies(), agents.figures(id), List.of());
                send(
                        context,
                        200,
                        detail.withAgentPage(agentPage(cluster.members().all(), now)));
            } else {
                send(context, 404, Map.of("error", "The only cluster is local/" + id.getName() + "."));
            }
        });
        try {
            vertx.createHttpServer()
                    .requestHandler(router)
                    .listen(port, Ports.HOST)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            throw new LocalException("the page cannot use port " + port + " ("
                    + e.getCause().getMessage() + "). Choose other ports with --port N");
        }
    }

    /** Prefers an agent that answers. */
    private static String agentPage(List<AgentProcess> agents, Snapshot now) {
        AgentProcess chosen = agents.stream()
                .filter(agent -> now.seen().report(agent.name()).isPresent())
                .findFirst()
                .orElseGet(agents::getFirst);
        return Ports.url(chosen.port()) + "/ui";
    }

    private static void requireLoopbackName(RoutingContext context) {
        HostAndPort authority = context.request().authority();
        if (authority != null && PageAccess.PORT_FORWARD.allows(Ports.HOST, authority.host())) {
            context.next();
        } else {
            send(context, 403, Map.of("error", "Open this page as localhost or " + Ports.HOST + "."));
        }
    }

    private static void send(RoutingContext context, int status, Object document) {
        PageResponses.json(context, status, Serialization.asJson(document));
    }
}
