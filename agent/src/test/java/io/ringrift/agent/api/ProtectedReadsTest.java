package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.LoopbackRange;
import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.parser.Inputs;
import io.ringrift.agent.http.AccessRules;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.security.Credential;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Walks the table of routes, so a new route is either protected or added to the open ones on purpose. */
class ProtectedReadsTest {
    /** SECURITY.md lists these. None may show a key, a work item, a job or a lock. */
    private static final Set<String> OPEN = Set.of(
            "/",
            "/status",
            "/members",
            "/members/{id}/why",
            "/leader",
            "/swim/status",
            "/swim/members",
            "/swim/instance",
            "/raft/status",
            "/raft/reach",
            "/events",
            "/metrics",
            "/health/live",
            "/health/startup",
            "/health/ready",
            "/health/leader",
            "/openapi.json",
            "/ui");

    @Test
    @ExtendWith(LoopbackRange.class)
    void everyOtherRouteNeedsTheCredentialOnlyWhileReadsAreProtected() throws Exception {
        // This is the one address of loopback that counts as another pod.
        try (TestAgent agent = TestAgent.standard();
                HttpClient stranger = HttpClient.newBuilder()
                        .localAddress(InetAddress.ofLiteral("127.0.0.6"))
                        .build()) {
            List<Route> routes = TestAgent.routes(agent).routes();
            assertThat(routes)
                    .filteredOn(route -> route.access() == Route.Access.OPEN)
                    .extracting(Route::path)
                    .containsExactlyInAnyOrderElementsOf(OPEN);
            List<String> reads = routes.stream()
                    .filter(route -> route.method().equals("GET") && !OPEN.contains(route.path()))
                    .map(route -> route.path().replaceAll("\\{\\w+}", "x"))
                    .toList();
            assertThat(reads).contains("/kv/x", "/work/stats", "/members/work", "/locks/x", "/jobs", "/raft/backup");

            for (boolean protect : List.of(true, false)) {
                AgentConfig config = Inputs.config("RINGRIFT_PROTECT_READS=" + protect);
                agent.view.updateAndGet(view -> view.withConfig(config));
                assertThat(TestAgent.json(agent.get("/status")).getBoolean("protect_reads"))
                        .isEqualTo(protect);
                for (String path : reads) {
                    // Raft is off here, and has never run.
                    int letIn = path.equals("/raft/suspended") ? 404 : 503;
                    int refused = protect ? 401 : letIn;
                    assertThat(status(stranger, to(agent, path))).as(path).isEqualTo(refused);
                    assertThat(status(stranger, to(agent, path).HEAD()))
                            .as(path)
                            .isEqualTo(refused);
                    assertThat(status(stranger, with("wrong", to(agent, path))))
                            .as(path)
                            .isEqualTo(refused);
                    assertThat(status(stranger, with(TestAgent.TOKEN, to(agent, path))))
                            .as(path)
                            .isEqualTo(letIn);
                    assertThat(agent.get(path).statusCode()).as(path).isEqualTo(letIn);
                }
                assertThat(status(stranger, to(agent, "/status"))).isEqualTo(200);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, true", "::1, true", "10.1.1.1, false", "10.0.0.7, false", "::ffff:127.0.0.6, false"})
    void withoutACredentialOnlyLoopbackReads(String host, boolean allowed) {
        AccessRules rules = new AccessRules(new Credential(Optional.empty()), "10.0.0.7"::equals, () -> true);

        assertThat(rules.refusal(Route.Access.STATE, MultiMap.caseInsensitiveMultiMap(), host, Duration.ZERO)
                        .isEmpty())
                .isEqualTo(allowed);
    }

    private static HttpRequest.Builder to(TestAgent agent, String path) {
        return HttpRequest.newBuilder(agent.uri(path));
    }

    private static HttpRequest.Builder with(String token, HttpRequest.Builder request) {
        return request.header("Authorization", "Bearer " + token);
    }

    private static int status(HttpClient client, HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
