package io.ringrift.operator.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A real kube-apiserver with a real etcd, and those of Kubernetes' controllers that a test asks for. What a StatefulSet's controller and a
 * kubelet would do, a test does. Every write is found in {@link #writes}.
 */
public final class KubeApi implements AutoCloseable {
    private static final Map<String, String> CLIENTS = new ConcurrentHashMap<>();

    /** A user who may do everything. */
    private static final String ADMIN_TOKEN = "admin-token";

    /** The user whose rights the chart's roles define. */
    private static final String OPERATOR_TOKEN = "operator-token";

    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();

    private final Path bin;
    private final Path directory;
    private final int port;
    private final List<Process> processes = new ArrayList<>();
    private final KubernetesClient client;
    private List<String> apiServer = List.of();
    private Process serving;

    private KubeApi(Path bin, Path directory, int port) {
        this.bin = bin;
        this.directory = directory;
        this.port = port;
        this.client = newClient(ADMIN_TOKEN);
    }

    /**
     * Starts both programs and waits until they serve. RINGRIFT_KUBE_VERSION chooses their version.
     *
     * @throws IllegalStateException if the programs are not there, saying how to get them
     */
    public static KubeApi start() {
        return start(chosenVersion());
    }

    /** The version of Kubernetes that this run tests. */
    public static String chosenVersion() {
        return System.getenv().getOrDefault("RINGRIFT_KUBE_VERSION", "released");
    }

    /** Starts a version of Kubernetes, such as "1.29", "oldest" or "newest". */
    public static KubeApi start(String version) {
        Path programs =
                Path.of(output(List.of("env", "RINGRIFT_KUBE_VERSION=" + version, PROJECT + "/e2e/kube/kube", "server"))
                        .strip());
        try {
            Path directory = Files.createTempDirectory("ringrift-kube-api");
            int etcdPort = FreePorts.take();
            KubeApi api = new KubeApi(
                    programs.resolve("kube-apiserver").toRealPath().getParent(), directory, FreePorts.take());
            Runtime.getRuntime().addShutdownHook(new Thread(api::kill));
            api.startEtcd(programs.resolve("etcd"), etcdPort);
            api.startApiServer(programs.resolve("kube-apiserver"), etcdPort);
            return api;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the real controllers of these names, such as {@code disruption-controller}, which decide from now on what is theirs to decide. */
    public KubeApi control(String... controllers) {
        try {
            Path access = Files.writeString(directory.resolve("controllers.yaml"), """
                    apiVersion: v1
                    kind: Config
                    clusters: [{name: it, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
                    users: [{name: admin, user: {token: %s}}]
                    contexts: [{name: it, context: {cluster: it, user: admin}}]
                    current-context: it
                    """.formatted(url(), ADMIN_TOKEN));
            launch(
                    "kube-controller-manager",
                    bin.resolve("kube-controller-manager").toString(),
                    "--kubeconfig=" + access,
                    "--controllers=" + String.join(",", controllers),
                    "--leader-elect=false",
                    "--secure-port=0",
                    "--use-service-account-credentials=false");
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A client that may do everything. */
    public KubernetesClient client() {
        return client;
    }

    /** Another client of the same user, with connections of its own. */
    public KubernetesClient newClient() {
        return newClient(ADMIN_TOKEN);
    }

    /** A client with only what {@link #grantChartRights} has granted; the caller closes it. */
    public KubernetesClient newOperatorClient() {
        return newClient(OPERATOR_TOKEN);
    }

    /** Runs helm or kubectl as a user who may do everything; returns what it printed, errors included. */
    public Said run(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(clientProgram(program)));
        command.addAll(List.of(arguments));
        return run(command);
    }

    /** Runs a line that calls kubectl in a shell, as a user who pastes it does. */
    public Said paste(String line) {
        return run(List.of("sh", "-c", "kubectl() { command \"$0\" \"$@\"; }; " + line, clientProgram("kubectl")));
    }

    private Said run(List<String> command) {
        try {
            Path kubeconfig = Files.writeString(directory.resolve("kubeconfig"), """
                    apiVersion: v1
                    kind: Config
                    clusters: [{name: a, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
                    users: [{name: a, user: {token: %s}}]
                    contexts: [{name: a, context: {cluster: a, user: a}}]
                    current-context: a
                    """.formatted(url(), ADMIN_TOKEN));
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("KUBECONFIG", kubeconfig.toString());
            Process process = builder.start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Said(process.waitFor(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** What a program said, and how it ended. */
    public record Said(int status, String output) {}

    /** The CRDs that are checked in, served. */
    public void installCrd() {
        for (String plural : List.of("ringriftpools", "ringriftclusters")) {
            client.load(stream(read(PROJECT.resolve("crds/" + plural + ".ringrift.io.yaml"))))
                    .serverSideApply();
        }
        awaitServed();
    }

    /** Waits until the API server serves our resources, and says so: a client that asks too early does not ask again. */
    public void awaitServed() {
        Awaitility.await("the CRD is served")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> isServed(RingRiftCluster.class) && isServed(RingRiftPool.class));
    }

    private boolean isServed(Class<? extends HasMetadata> type) {
        return client.resources(type).inAnyNamespace().list() != null
                && client.getApiResources(HasMetadata.getApiVersion(type)).getResources().stream()
                        .anyMatch(resource -> resource.getKind().equals(HasMetadata.getKind(type)));
    }

    /** A namespace of the test's own. */
    public String newNamespace() {
        String name = "t-" + UUID.randomUUID().toString().substring(0, 8);
        client.namespaces()
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
        return name;
    }

    /** One line for every write that any client but the API server itself has made so far: verb, resource, name. */
    public List<Write> writes() {
        ObjectMapper json = new ObjectMapper();
        try (Stream<String> lines = Files.lines(directory.resolve("audit.log"))) {
            return lines.filter(line -> line.endsWith("}"))
                    .map(line -> write(json, line))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A request that changes something, as the API server's audit log tells it. */
    public record Write(String verb, String resource, String namespace, String name, int status, String userAgent) {}

    /** Environment of an operator's process, as a user who has the rights that {@link #grantChartRights} gave. */
    public Map<String, String> operatorEnvironment() {
        return Map.of(
                "KUBERNETES_MASTER", url(),
                "KUBERNETES_TRUST_CERTIFICATES", "true",
                "KUBERNETES_AUTH_TOKEN", OPERATOR_TOKEN,
                "KUBERNETES_AUTH_TRYKUBECONFIG", "false",
                "KUBERNETES_AUTH_TRYSERVICEACCOUNT", "false");
    }

    /**
     * Gives the operator's user what the chart gives the operator's service account, and nothing else: also no rights everywhere that it was given
     * before.
     *
     * @param home the release's namespace
     * @param watched as {@code watch.namespaces}; empty: all
     */
    public void grantChartRights(String home, List<String> watched) {
        List<String> command = new ArrayList<>(List.of(
                clientProgram("helm"),
                "template",
                "ringrift",
                PROJECT.resolve("helm/ringrift").toString(),
                "--namespace=" + home,
                "--show-only=templates/rbac.yaml",
                "--set=fullnameOverride=ringrift-operator"));
        if (!watched.isEmpty()) {
            command.add("--set=watch.namespaces={" + String.join(",", watched) + "}");
        }
        client.rbac()
                .clusterRoleBindings()
                .withLabel("app.kubernetes.io/name", "ringrift-operator")
                .delete();
        String roles = output(command)
                .replaceAll(
                        "- kind: ServiceAccount\\n +name: .*\\n +namespace: .*",
                        "- {apiGroup: rbac.authorization.k8s.io, kind: User, name: operator}");
        client.load(stream(roles)).serverSideApply();
    }

    @Override
    public void close() {
        client.close();
        kill();
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String url() {
        return "https://127.0.0.1:" + port;
    }

    private KubernetesClient newClient(String token) {
        Config config = new ConfigBuilder(Config.empty())
                .withMasterUrl(url())
                .withTrustCerts(true)
                .withOauthToken(token)
                .build();
        return new KubernetesClientBuilder().withConfig(config).build();
    }

    private void startEtcd(Path program, int clientPort) throws IOException {
        String client = "http://127.0.0.1:" + clientPort;
        String peer = "http://127.0.0.1:" + FreePorts.take();
        launch(
                "etcd",
                program.toString(),
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer,
                "--unsafe-no-fsync");
    }

    private void startApiServer(Path program, int etcdPort) throws IOException {
        Path tokens = Files.writeString(
                directory.resolve("tokens.csv"),
                ADMIN_TOKEN + ",admin,admin,system:masters\n" + OPERATOR_TOKEN + ",operator,operator\n");
        Path policy = Files.writeString(directory.resolve("audit.yaml"), """
                apiVersion: audit.k8s.io/v1
                kind: Policy
                omitStages: [RequestReceived]
                rules:
                  - level: None
                    users: ["system:apiserver"]
                  - level: Metadata
                    verbs: [create, update, patch, delete, deletecollection]
                  - level: None
                """);
        KeyPair serviceAccounts = rsaKey();
        Path privateKey = writePem(
                "service-accounts.key",
                "PRIVATE KEY",
                serviceAccounts.getPrivate().getEncoded());
        Path publicKey = writePem(
                "service-accounts.pub",
                "PUBLIC KEY",
                serviceAccounts.getPublic().getEncoded());
        apiServer = List.of(
                program.toString(),
                "--etcd-servers=http://127.0.0.1:" + etcdPort,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                // A Service's endpoint may not be a loopback address, and newer servers refuse to start with one.
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--cert-dir=" + directory.resolve("certificates"),
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.0.0.0/16",
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-signing-key-file=" + privateKey,
                "--service-account-key-file=" + publicKey,
                "--disable-admission-plugins=ServiceAccount",
                "--enable-admission-plugins=OwnerReferencesPermissionEnforcement",
                "--audit-policy-file=" + policy,
                "--audit-log-path=" + directory.resolve("audit.log"));
        launchApiServer();
    }

    /** Ends the API server; what it stored is kept. */
    public void goAway() {
        processes.remove(serving);
        end(serving);
    }

    /** Starts the API server that has gone away at the same address and waits until it serves. */
    public void comeBack() {
        try {
            launchApiServer();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void launchApiServer() throws IOException {
        serving = launch("kube-apiserver", apiServer.toArray(String[]::new));
        Awaitility.await("kube-apiserver is ready, log in " + directory)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .failFast("kube-apiserver has ended, log in " + directory, () -> !serving.isAlive())
                .until(() -> "ok".equals(client.raw("/readyz")));
    }

    private Process launch(String name, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private void kill() {
        processes.reversed().forEach(KubeApi::end);
    }

    private static void end(Process process) {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Write write(ObjectMapper json, String line) {
        try {
            JsonNode event = json.readTree(line);
            JsonNode object = event.path("objectRef");
            String subresource = object.path("subresource").asText();
            return new Write(
                    event.path("verb").asText(),
                    object.path("resource").asText() + (subresource.isEmpty() ? "" : "/" + subresource),
                    object.path("namespace").asText(),
                    object.path("name").asText(),
                    event.path("responseStatus").path("code").asInt(),
                    event.path("userAgent").asText());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String output(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + " failed");
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static ByteArrayInputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String clientProgram(String program) {
        if (Path.of(program).isAbsolute()) {
            return program;
        }
        return CLIENTS.computeIfAbsent(
                program, name -> output(List.of(PROJECT + "/hack/client", name)).strip());
    }

    private static KeyPair rsaKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private Path writePem(String name, String type, byte[] content) throws IOException {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(
                directory.resolve(name), "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
