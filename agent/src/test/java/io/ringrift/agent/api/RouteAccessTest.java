package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.LoopbackRange;
import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.parser.Inputs;
import io.ringrift.agent.config.tokens.LimitedToken;
import io.ringrift.agent.http.AccessRules;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.security.Credential;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a request to every route as every kind of caller. A new route is closed unless it is listed as open. */
class RouteAccessTest {
    /** SECURITY.md lists these. None may show a key, a work item, a job or a lock. */
    private static final Set<String> OPEN = Set.of(
            "/",
            "/status",
            "/members",
            "/members/{id}/why",
            "/peers",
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

    /** The permissions of a token, by its column in SECURITY.md's table of roles. */
    private static final Map<String, String> ROLES = Map.of(
            "worker",
            "role=worker",
            "submit",
            "role=submit",
            "read",
            "role=read",
            "read with types",
            "role=read&type=t");

    private static TestAgent agent;
    private static List<Route> routes;

    private enum Verdict {
        ADMITTED,
        UNAUTHORIZED,
        FORBIDDEN
    }

    @BeforeAll
    static void start() {
        agent = TestAgent.standard();
        routes = TestAgent.routes(agent).routes();
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    /** 127.0.0.6 is the one loopback address that counts as another pod. */
    @ParameterizedTest
    @ExtendWith(LoopbackRange.class)
    @CsvSource({
        "127.0.0.6, , false, true",
        "127.0.0.6, , true, false",
        "127.0.0.6, wrong, false, true",
        "127.0.0.6, wrong, true, false",
        "127.0.0.1, , true, true"
    })
    void withoutTheCredentialNothingChanges(String from, String token, boolean protect, boolean readsState)
            throws IOException {
        configure(protect, "");
        assertVerdicts(from, token, route -> anonymous(route, readsState));
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:8770, true",
        "LOCALHOST, true",
        "127.0.0.1:18770, true",
        "[::1]:8770, true",
        "example.com:8770, false",
        "localhost.example.com, false",
        "127.0.0.1.example.com:8770, false",
        "internal.example.com, false",
        "host.internal.example.com, false",
        "example.notinternal, false",
        "example.com., false",
        "0.0.0.0:8770, true",
        "192.168.1.5, true",
        "[::]:8770, true",
        "my_laptop-2:8770, true",
        "agent.localhost, true",
        "host.docker.internal:8770, true",
        "Host.Containers.Internal., true"
    })
    void noPublicNameReadsWithoutAToken(String host, boolean readsState) throws IOException {
        for (boolean protect : List.of(true, false)) {
            configure(protect, "");
            assertVerdicts("127.0.0.1", host, null, route -> anonymous(route, readsState));
        }
        assertThat(verdict("127.0.0.1", host, TestAgent.TOKEN, "GET", "/raft/backup"))
                .isEqualTo(Verdict.ADMITTED);

        AccessRules tokenless = new AccessRules(new Credential(Optional.empty()), peer -> false, () -> false);
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().add("Host", host);
        for (Route.Access access : List.of(Route.Access.STATE, Route.Access.CHANGE)) {
            assertThat(tokenless
                            .refusal(access, headers, "127.0.0.1", Duration.ZERO)
                            .isEmpty())
                    .isEqualTo(readsState);
        }
    }

    private static Verdict anonymous(Route route, boolean readsState) {
        return route.method().equals("GET") && (readsState || OPEN.contains(route.path()))
                ? Verdict.ADMITTED
                : Verdict.UNAUTHORIZED;
    }

    @Test
    @ExtendWith(LoopbackRange.class)
    void theCredentialOpensEveryRoute() throws IOException {
        configure(true, "");
        // Only the agent's own pod may follow its peers.
        assertVerdicts(
                "127.0.0.6",
                TestAgent.TOKEN,
                route -> route.path().startsWith("/peers/") ? Verdict.FORBIDDEN : Verdict.ADMITTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachRoleOpensTheRoutesThatTheManualLists(boolean protect) throws Exception {
        assertThat(LimitedToken.Role.values()).allMatch(role -> ROLES.containsKey(role.word()));
        String token = "rrt_x_" + "0".repeat(64);
        String hash = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        for (var role : ROLES.entrySet()) {
            Set<String> allowed = documentedRoutes(role.getKey());
            assertThat(routes).map(RouteAccessTest::name).containsAll(allowed);
            configure(protect, "x " + role.getValue() + "&sha256=" + hash);
            assertVerdicts(
                    "127.0.0.1", token, route -> allowed.contains(name(route)) ? Verdict.ADMITTED : Verdict.FORBIDDEN);
        }
    }

    /** An agent without a credential accepts these routes from its peers' addresses. */
    @Test
    void onlyMessagesBetweenAgentsTrustAnAddress() {
        assertThat(routes)
                .filteredOn(route ->
                        (route.access() == Route.Access.PEER) != route.path().startsWith("/cluster/"))
                .map(Route::path)
                .containsExactly("/swim/sync");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, true", "::1, true", "10.1.1.1, false", "10.0.0.7, false", "::ffff:127.0.0.6, false"})
    void withoutACredentialOnlyLoopbackReads(String host, boolean allowed) {
        AccessRules rules = new AccessRules(new Credential(Optional.empty()), "10.0.0.7"::equals, () -> true);

        assertThat(rules.refusal(Route.Access.STATE, MultiMap.caseInsensitiveMultiMap(), host, Duration.ZERO)
                        .isEmpty())
                .isEqualTo(allowed);
    }

    private static void configure(boolean protect, String tokens) {
        AgentConfig config = Inputs.config("RINGRIFT_PROTECT_READS=" + protect, "RINGRIFT_LIMITED_TOKENS=" + tokens);
        agent.view.updateAndGet(view -> view.withConfig(config));
        assertThat(TestAgent.json(agent.get("/status")).getBoolean("protect_reads"))
                .isEqualTo(protect);
    }

    private static Set<String> documentedRoutes(String role) throws IOException {
        List<List<String>> table = Files.readAllLines(Path.of("../SECURITY.md")).stream()
                .dropWhile(line -> !line.startsWith("| routes |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> List.of(line.replace("`", "").split(" *\\| *")))
                .toList();
        int column = table.getFirst().indexOf(role);
        return table.stream()
                .filter(row -> row.get(column).equals("yes"))
                .flatMap(row -> Stream.of(row.get(1).split(", ")))
                .collect(Collectors.toSet());
    }

    private static void assertVerdicts(String from, String token, Function<Route, Verdict> expected)
            throws IOException {
        assertVerdicts(from, "localhost", token, expected);
    }

    private static void assertVerdicts(String from, String host, String token, Function<Route, Verdict> expected)
            throws IOException {
        for (Route route : routes) {
            for (String method : route.method().equals("GET") ? List.of("GET", "HEAD") : List.of(route.method())) {
                assertThat(verdict(from, host, token, method, route.path()))
                        .as("%s %s", method, route.path())
                        .isEqualTo(expected.apply(route));
            }
        }
    }

    /** Sends no body, so /crash does nothing. Reads only the status line, because /events has no end. */
    private static Verdict verdict(String from, String host, String token, String method, String template)
            throws IOException {
        String request = "%s %s HTTP/1.1\r\nHost: %s\r\n%s\r\n"
                .formatted(
                        method,
                        template.replaceAll("\\{\\w+}", "x"),
                        host,
                        token == null ? "" : "Authorization: Bearer " + token + "\r\n");
        try (Socket socket = new Socket("127.0.0.1", agent.port(), InetAddress.ofLiteral(from), 0)) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8);
            assertThat(status).startsWith("HTTP/1.1 ").doesNotEndWith("500");
            return switch (status) {
                case "HTTP/1.1 401" -> Verdict.UNAUTHORIZED;
                case "HTTP/1.1 403" -> Verdict.FORBIDDEN;
                default -> Verdict.ADMITTED;
            };
        }
    }

    private static String name(Route route) {
        return route.method() + " " + route.path();
    }
}
