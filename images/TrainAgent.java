import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Records the agent's AOT caches, each from an agent with one peer that does what an agent does all day and no more. What is in a cache is resident from
 * the start, needed or not. So agent.aot knows plain HTTP and Bully alone, and agent-tls.aot also TLS, SWIM and Raft.
 */
record TrainAgent(Path home, Path work, boolean tls) {
    private static final String TOKEN = "only-for-the-training-run";
    private static final String[] HEADERS = {"Authorization", "Bearer " + TOKEN, "Content-Type", "application/json"};

    public static void main(String[] arguments) throws Exception {
        for (boolean tls : new boolean[] {false, true}) {
            new TrainAgent(Path.of(arguments[0]), Files.createTempDirectory("training"), tls).train();
        }
    }

    private void train() throws Exception {
        Files.writeString(work.resolve("token"), TOKEN);
        if (tls) {
            TrainingKeys.in(work).writeForAgents(work);
            Files.writeString(work.resolve("gossip"), Base64.getEncoder().encodeToString(new byte[32]));
        }
        int port = Training.freePort();
        int peerPort = Training.freePort();
        Process peer = peer(environment("peer", peerPort, "trained=" + host() + ":" + port));
        try {
            URI agent = URI.create("http://127.0.0.1:" + port);
            String peers = "peer=" + host() + ":" + peerPort;
            Training training = new Training(home, "agent", environment("trained", port, peers));
            if (tls) {
                // The run that checks the cache finds the peer dead, and never gets ready.
                training.run("agent-tls.aot", "-Xms6m", agent.resolve("/health/live"), () -> {
                    Training.insist("GET", agent.resolve("/health/ready"), "");
                    leadAndFollow(agent, URI.create("http://127.0.0.1:" + peerPort));
                    exercise(agent, document(peers));
                    loseLeader(agent, peer);
                });
            } else {
                training.run(agent.resolve("/health/ready"), () -> exercise(agent, document(peers)));
            }
        } finally {
            peer.destroyForcibly();
        }
    }

    /** On 127.0.0.1 an agent always speaks plain HTTP. */
    private String host() {
        return tls ? "127.0.0.2" : "127.0.0.1";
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
        environment.put("RINGRIFT_BIND_ADDR", host());
        environment.put("RINGRIFT_ADVERTISE_HOST", host());
        environment.put("RINGRIFT_P2P_PORT", Integer.toString(port));
        environment.put("RINGRIFT_SWIM_PORT", Integer.toString(Training.freePort()));
        environment.put("RINGRIFT_RAFT_PORT", Integer.toString(Training.freePort()));
        environment.put("RINGRIFT_CONFIG_DIR", runtime.toString());
        environment.put("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", work.resolve("token").toString());
        environment.put("RINGRIFT_DATA_DIR", work.resolve(node).toString());
        if (tls) {
            environment.put("RINGRIFT_TLS_DIR", work.toString());
            environment.put("RINGRIFT_GOSSIP_KEYS_FILE", work.resolve("gossip").toString());
        }
        return environment;
    }

    private Map<String, String> document(String peers) {
        Map<String, String> keys = new HashMap<>(Map.of("RINGRIFT_CONFIG_GENERATION", "1", "RINGRIFT_PEERS", peers));
        keys.putAll(tls
                // Raft's longest times, because a build may get little of the processor.
                ? Map.of("RINGRIFT_MEMBERSHIP_MODE", "swim", "RINGRIFT_CONSENSUS_MODE", "raft", "RAFT_VOTERS", "peer,trained", "RINGRIFT_RAFT_PROFILE", "throttled")
                : Map.of("RINGRIFT_HTTP_POLL_INTERVAL", "500ms", "RINGRIFT_HTTP_SUSPECT_AFTER", "2s", "RINGRIFT_HTTP_FAILED_AFTER", "4s"));
        return keys;
    }

    /** After two hand-overs each of the two has led and followed. */
    private static void leadAndFollow(URI agent, URI peer) throws Exception {
        for (int round = 0; round < 2; round++) {
            Training.insist("POST", agent.resolve("/raft/transfer"), "", HEADERS);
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
        // Refused in the end: one of two voters is no majority.
        Training.send("PUT", agent.resolve("/kv/training"), "{\"value\": 3}", HEADERS);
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
