package io.ringrift.agent.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.coordinator.AgentViewBuilder;
import io.ringrift.agent.membership.Address;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Against real sockets on loopback. */
class VoterPortProbeTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void stop() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    @Test
    void tellsAnOpenPortFromAClosedOneAndFromSilence() throws Exception {
        int closed;
        try (ServerSocket gone = new ServerSocket(0, 1, LOOPBACK)) {
            closed = gone.getLocalPort();
        }
        try (ServerSocket open = new ServerSocket(0, 8, LOOPBACK);
                ServerSocket full = new ServerSocket(0, 1, LOOPBACK)) {
            // The kernel drops whoever comes after those that nobody accepts, as a firewall does.
            List<Socket> crowd = crowd(full);
            try {
                assertThat(reached(Map.of("b", open.getLocalPort(), "c", closed, "d", full.getLocalPort())))
                        .isEqualTo(Map.of("b", "open", "c", "closed", "d", "silent"));
            } finally {
                for (Socket socket : crowd) {
                    socket.close();
                }
            }
        }
    }

    @Test
    void whoeverAsksMeanwhileGetsTheSameAnswer() throws Exception {
        try (ServerSocket open = new ServerSocket(0, 8, LOOPBACK)) {
            VoterPortProbe reach = new VoterPortProbe(vertx, () -> view(Map.of("b", open.getLocalPort())));
            assertThat(reach.ask()).isSameAs(reach.ask());
        }
    }

    private static List<Socket> crowd(ServerSocket full) throws IOException {
        List<Socket> crowd = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Socket socket = new Socket();
            socket.connect(new InetSocketAddress(LOOPBACK, full.getLocalPort()), 1_000);
            crowd.add(socket);
        }
        return crowd;
    }

    private Map<String, String> reached(Map<String, Integer> ports) throws Exception {
        JsonObject answer = new VoterPortProbe(vertx, () -> view(ports))
                .ask()
                .toCompletionStage()
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
        assertThat(answer.getString("node_id")).isEqualTo("a");
        return answer.getJsonArray("voters").stream()
                .map(JsonObject.class::cast)
                .collect(Collectors.toMap(voter -> voter.getString("node_id"), voter -> voter.getString("port")));
    }

    private static AgentView view(Map<String, Integer> ports) {
        Map<String, Address> addresses = new TreeMap<>();
        ports.forEach((voter, port) -> addresses.put(voter, new Address(LOOPBACK.getHostAddress(), port)));
        return AgentViewBuilder.builder().nodeId("a").voterPorts(addresses).build();
    }
}
