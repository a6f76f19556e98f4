import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records the agent's AOT cache from one of three voters with TLS, SWIM and Raft. It leads, follows, and takes over from a leader that is killed,
 * so that a voter's first failover finds its classes loaded and linked.
 */
record TrainAgent(Path home, Path work) {
    private static final String TOKEN = "only-for-the-training-run";
    private static final String[] HEADERS = {"Authorization", "Bearer " + TOKEN, "Content-Type", "application/json"};

    /** On 127.0.0.1 an agent always speaks plain HTTP. */
    private static final String HOST = "127.0.0.2";

    public static void main(String[] arguments) throws Exception {
        new TrainAgent(Path.of(arguments[0]), Files.createTempDirectory("training")).train();
    }

    private void train() throws Exception {
        Files.writeString(work.resolve("token"), TOKEN);
        TrainingKeys.in(work).writeForAgents(work);
        Files.writeString(work.resolve("gossip"), Base64.getEncoder().encodeToString(new byte[32]));
        int port = Training.freePort();
        int peerPort = Training.freePort();
        int witnessPort = Training.freePort();
        // Followers run for election in the order of their names, so "trained" succeeds "peer".
        String peers = "peer=%1$s:%2$d,trained=%1$s:%3$d,witness=%1$s:%4$d".formatted(HOST, peerPort, port, witnessPort);
        Process peer = peer(environment("peer", peerPort, peers));
        Process witness = peer(environment("witness", witnessPort, peers));
        try {
            URI agent = URI.create("http://127.0.0.1:" + port);
            new Training(home, "agent", environment("trained", port, peers)).run(agent.resolve("/health/live"), () -> {
                Training.insist("GET", agent.resolve("/health/ready"), "");
                leadAndFollow(agent, URI.create("http://127.0.0.1:" + peerPort));
                checkBoringSsl(peer);
                exercise(agent, document(peers));
                loseLeader(agent, peer);
            });
        } finally {
            peer.destroyForcibly();
            witness.destroyForcibly();
        }
    }

    private Process peer(Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                home.resolve("jre/bin/java").toString(), "-XX:TieredStopAtLevel=1", "-jar", home.resolve("ringrift-agent.jar").toString());
        builder.environment().putAll(environment);
        return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectErrorStream(true).start();
    }

    private Map<String, String> environment(String node, int port, String peers) throws Exception {
        Path runtime = Files.createDirectories(work.resolve(node + "-runtime"));
        for (Map.Entry<String, String> key : document(peers).entrySet()) {
            Files.writeString(runtime.resolve(key.getKey()), key.getValue());
        }
        Map<String, String> environment = new HashMap<>();
        environment.put("RINGRIFT_NODE_ID", node);
        environment.put("RINGRIFT_CLUSTER_NAME", "default/training");
        environment.put("RINGRIFT_BIND_ADDR", HOST);
        environment.put("RINGRIFT_ADVERTISE_HOST", HOST);
        environment.put("RINGRIFT_P2P_PORT", Integer.toString(port));
        environment.put("RINGRIFT_SWIM_PORT", Integer.toString(Training.freePort()));
        environment.put("RINGRIFT_RAFT_PORT", Integer.toString(Training.freePort()));
        environment.put("RINGRIFT_CONFIG_DIR", runtime.toString());
        environment.put("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", work.resolve("token").toString());
        environment.put("RINGRIFT_DATA_DIR", work.resolve(node).toString());
        environment.put("RINGRIFT_TLS_DIR", work.toString());
        environment.put("RINGRIFT_GOSSIP_KEYS_FILE", work.resolve("gossip").toString());
        return environment;
    }

    private Map<String, String> document(String peers) {
        return Map.of(
                "RINGRIFT_CONFIG_GENERATION", "1",
                "RINGRIFT_PEERS", peers,
                "RINGRIFT_MEMBERSHIP_MODE", "swim",
                "RINGRIFT_CONSENSUS_MODE", "raft",
                "RAFT_VOTERS", "peer,trained,witness",
                // Raft's longest times, because a build may get little of the processor.
                "RINGRIFT_RAFT_PROFILE", "throttled");
    }

    /** An agent that cannot load the image's library would still work, at several times the CPU. */
    private void checkBoringSsl(Process agent) throws Exception {
        String library = home.resolve("jre/lib/libnetty_tcnative").toString();
        if (Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))
                && !Files.readString(Path.of("/proc/" + agent.pid() + "/maps")).contains(library)) {
            throw new IllegalStateException("the agent has not loaded " + library + "*.so");
        }
    }

    /** After two hand-overs each of the two has led and followed. */
    private static void leadAndFollow(URI agent, URI peer) throws Exception {
        for (String leader : new String[] {"peer", "trained"}) {
            Training.insist("POST", agent.resolve("/raft/transfer"), "{\"to\": \"" + leader + "\"}", HEADERS);
            for (URI each : new URI[] {agent, peer}) {
                Training.insist("PUT", each.resolve("/kv/training"), "{\"value\": 1}", HEADERS);
                Training.insist("GET", each.resolve("/kv/training"), "", HEADERS);
            }
            Training.get(agent.resolve("/raft/status"));
        }
    }

    /** What follows the death of a leader is urgent, and in most processes runs for the first time then. */
    private static void loseLeader(URI agent, Process peer) throws Exception {
        Training.insist("POST", agent.resolve("/raft/transfer"), "{\"to\": \"peer\"}", HEADERS);
        Training.insist("PUT", agent.resolve("/kv/training"), "{\"value\": 2}", HEADERS);
        peer.destroyForcibly();
        Training.insist("PUT", agent.resolve("/kv/training"), "{\"value\": 3}", HEADERS);
        Thread.sleep(4000); // SWIM's suspicion of the dead member runs beside a failover, so it is recorded too
    }

    /** @param document what runs already: a refusal would record what agents hardly ever say */
    private static void exercise(URI agent, Map<String, String> document) throws Exception {
        String keys = document.entrySet().stream()
                .map(key -> "\"" + key.getKey() + "\": \"" + key.getValue() + "\"")
                .collect(Collectors.joining(", ", "{\"generation\": 1, \"keys\": {", "}}"));
        for (int round = 0; round < 10; round++) {
            for (String path : new String[] {"/health/live", "/health/ready", "/health/startup", "/status", "/metrics", "/leader"}) {
                Training.get(agent.resolve(path));
            }
            Training.send("PUT", agent.resolve("/config"), keys, HEADERS);
            Thread.sleep(300); // polls and heart-beats of the peer are part of what is recorded
        }
    }
}
