package io.ringrift.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.AgentUpdateCommand;
import io.ringrift.e2e.Command;
import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the scripts of {@code make demo} on an imitation of a Mac: no root, no GNU-only programs, and stand-ins for
 * Docker, kind and the other tools. {@code -Dringrift.bash=PATH} runs them with another bash, such as 3.2.
 */
@Tag("slow")
class DemoScriptsTest {
    private static final List<String> ON_EVERY_MACHINE = List.of(
            "awk",
            "basename",
            "cat",
            "chmod",
            "gzip",
            "mktemp",
            "tar",
            "cut",
            "date",
            "dirname",
            "find",
            "grep",
            "head",
            "ln",
            "mkdir",
            "mv",
            "readlink",
            "rm",
            "sed",
            "seq",
            "sort",
            "sleep",
            "tail",
            "tee",
            "nice",
            "touch",
            "wc");

    @TempDir
    private Path home;

    @AutoClose
    private ReleaseServer releases;

    private String registry = "registry.example.com";
    private Path bin;
    private Path clone;
    private String kubeconfig = "";
    private String platform = "";

    @BeforeEach
    void prepareMachine() throws IOException {
        bin = Files.createDirectory(home.resolve("bin"));
        clone = Files.createDirectory(home.resolve("a clone"));
        for (String program : ON_EVERY_MACHINE) {
            forward(program, Tools.onPath(program).orElseThrow().toString());
        }
        String bash = System.getProperty(
                "ringrift.bash", Tools.onPath("bash").orElseThrow().toString());
        forward("bash", bash);
        Files.writeString(home.resolve("old-bash"), "enable -n mapfile readarray 2>/dev/null || true\n");
        install("id", "uname");
        for (List<String> alternatives :
                List.of(List.of("curl", "wget"), List.of("shasum", "sha256sum"), List.of("perl", "flock"))) {
            Path program = alternatives.stream()
                    .flatMap(name -> Tools.onPath(name).stream())
                    .findFirst()
                    .orElseThrow();
            forward(program.getFileName().toString(), program.toString());
        }
        releases = new ReleaseServer(home);

        Files.createDirectories(clone.resolve("clients/kubectl"));
        Files.createDirectories(clone.resolve("e2e"));
        for (String path : List.of(
                "hack",
                "e2e/kube",
                "clients/kubectl/go.mod",
                "images",
                "pom.xml",
                "Dockerfile.agent",
                "Dockerfile.operator")) {
            Command.run(
                            "cp",
                            "-R",
                            Tools.project(path).toString(),
                            clone.resolve(path).toString())
                    .ok();
        }
        // An absolute name replaces the directory of programs.
        for (String script : List.of("local", "tour")) {
            writeProgram(clone.resolve("hack/" + script).toString(), "#!/bin/sh\necho " + script + " \"$@\"\n");
        }
    }

    @Test
    void buildsKindAndNothingOfKubernetes() throws IOException {
        install("docker", "mvn", "go", "kubectl", "helm");

        Command.Result demo = run("hack/demo", "up");

        assertThat(demo.ok())
                .contains("export KUBECONFIG=" + home.toRealPath() + "/a\\ clone/target/cluster/demo.kubeconfig");
        assertThat(demo.out()).endsWith("tour\n");
        assertThat(demo.err()).doesNotContain("not found", "unbound");
        assertThat(calls("go install")).singleElement().asString().contains("sigs.k8s.io/kind@");
        assertThat(calls("go build")).singleElement().asString().contains("kubectl-ringrift");
        assertThat(calls("kind load")).hasSize(2);
        assertThat(calls("helm upgrade --install")).hasSize(1);
        assertThat(calls("kubectl apply")).singleElement().asString().endsWith("samples/demo.yaml");
        assertThat(Files.readAllLines(home.resolve("nodes")))
                .as("three voters need three nodes that take pods")
                .filteredOn("- role: worker"::equals)
                .hasSize(3);
    }

    @Test
    void takesKubectlAndHelmFromConda() throws IOException {
        install("docker", "mvn", "go", "kind", "micromamba");

        run("hack/demo", "up").ok();

        assertThat(calls("micromamba create")).singleElement().asString().endsWith("kubernetes-client kubernetes-helm");
        assertThat(calls("go build")).noneMatch(call -> call.contains("k8s.io"));
        assertThat(calls("helm upgrade --install")).hasSize(1);
    }

    @Test
    void aSecondRunKeepsTheClusterAndDownEndsIt() throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");

        run("hack/demo", "up").ok();
        run("hack/demo", "up").ok();
        run("hack/demo", "down").ok();

        assertThat(calls("docker build")).hasSize(2);
        assertThat(calls("kind create")).hasSize(1);
        assertThat(calls("kind delete")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"release", "crds"})
    void leavesAnInstallationOfSomebodyElseAlone(String installed) throws IOException {
        giveACluster();
        Files.writeString(home.resolve(installed), "null");

        assertThat(failure("hack/demo", "up")).contains("already", "Unset KUBECONFIG");
        run("hack/demo", "down").ok();

        assertThat(calls("helm")).allMatch(call -> call.startsWith("helm get"));
        assertThat(calls("kubectl")).allMatch(call -> call.matches("kubectl (get|version) .*"));
    }

    @Test
    void removesItsOwnInstallationOnceNothingElseNeedsIt() throws IOException {
        giveACluster();
        run("hack/demo", "up").ok();
        Files.writeString(home.resolve("resources"), "rrc/demo\nrrc/mine\n");

        assertThat(run("hack/demo", "down").err()).contains("operator stays", "rrc/mine");
        assertThat(home.resolve("resources")).hasContent("rrc/mine");
        assertThat(home.resolve("release")).exists();

        Files.writeString(home.resolve("resources"), "");
        run("hack/demo", "down").ok();
        assertThat(home.resolve("release")).doesNotExist();
        assertThat(home.resolve("crds")).doesNotExist();
    }

    @Test
    void endsItsOwnClusterWhateverKubeconfigNames() throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");
        run("hack/demo", "up").ok();
        Files.writeString(home.resolve("release"), "null");
        giveACluster();

        run("hack/demo", "down").ok();

        assertThat(calls("kind delete")).singleElement().asString().contains("--name ringrift-demo");
        assertThat(calls("helm uninstall")).isEmpty();
    }

    @Test
    void saysWhyAndShowsTheLocalModeWhereNoKubernetesCanStart() throws IOException {
        install("mvn");
        Command.Result withoutDocker = run("hack/demo", "up");
        assertThat(withoutDocker.ok()).contains("local tour");
        assertThat(withoutDocker.err()).contains("No Kubernetes can start here", "needs Linux");

        install("docker", "kubectl", "helm");
        Command.Result withoutKind = run("hack/demo", "up");
        assertThat(withoutKind.ok()).contains("local tour");
        assertThat(withoutKind.err()).contains("Install kind").doesNotContain("would do");
    }

    @Test
    void downloadsOnlyWhatIsMissingAndOnlyOnce() throws IOException {
        install("docker", "mvn", "kubectl");
        removeGo();
        publishTools();

        assertThat(run("hack/demo", "up").ok()).contains("The cluster keeps running");
        run("hack/demo", "down").ok();

        assertThat(releases.downloads())
                .hasSize(3)
                .allMatch(path -> path.matches(".*/(go|helm|kind)[^/]*darwin-arm64.*"));
        assertThat(calls("kind delete")).hasSize(1);
    }

    @Test
    void namesAllMissingToolsOnceBeforeItStartsNodes() throws IOException {
        install("docker", "mvn", "kubectl");
        removeGo();

        assertThat(run("hack/demo", "up").err())
                .containsOnlyOnce("could not be downloaded")
                .containsPattern("downloaded: go \\S+, helm \\S+, kind \\S+ Check");
        assertThat(calls("kind create")).isEmpty();
    }

    @Test
    void suggestsThePluginOnlyIfItWasBuilt() throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");
        assertThat(run("hack/demo", "up").ok()).contains("kubectl ringrift");

        removeGo();
        assertThat(run("hack/demo", "up").ok()).contains("kubectl patch").doesNotContain("kubectl ringrift");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kind export", "helm upgrade"})
    void removesANewClusterThatFailsAndShowsTheLocalMode(String command) throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");
        Files.writeString(home.resolve("failing"), command);

        Command.Result demo = run("hack/demo", "up");

        assertThat(demo.ok()).contains("local tour");
        assertThat(demo.err()).contains(command + " is broken");
        assertThat(home.resolve("containers")).doesNotExist();
    }

    @Test
    void keepsARunningClusterThatFailsButReplacesAStoppedOne() throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");
        run("hack/demo", "up").ok();
        Files.writeString(home.resolve("failing"), "helm upgrade");
        assertThat(failure("hack/demo", "up")).contains("make demo-down demo");
        assertThat(calls("kind delete")).isEmpty();

        Files.delete(home.resolve("failing"));
        Files.createFile(home.resolve("stopped"));
        assertThat(run("hack/demo", "up").ok()).doesNotContain("local tour");
        assertThat(calls("kind delete")).hasSize(1);
    }

    @Test
    void quotesDockersErrorIfItDoesNotAnswer() throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");
        run("hack/demo", "up").ok();
        Files.writeString(home.resolve("failing"), "docker info");

        assertThat(failure("hack/demo", "down")).contains("cannot remove", "docker info is broken");
        assertThat(failure("hack/push", "")).contains("docker info is broken").doesNotContain("sudo");
    }

    @Test
    void pushesForThePlatformOfTheNodes() throws IOException {
        install("docker", "mvn", "kubectl");
        assertThat(run("hack/push", "").ok())
                .contains("Pushed for linux/arm64", "--wait", "agent.image.digest=sha256:0");

        Files.writeString(home.resolve("platforms"), "linux/amd64\nlinux/amd64\n");
        assertThat(failure("hack/push", "")).contains("Add RINGRIFT_PLATFORM=linux/amd64");

        platform = "linux/amd64";
        assertThat(run("hack/push", "").ok()).contains("Pushed for linux/amd64");
        assertThat(calls("docker build"))
                .filteredOn(call -> call.contains("--platform linux/amd64"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"v3.9.4, --reuse-values", "v3.13.3+gc8b9489, --reuse-values", "v3.14.0, --reset-then-reuse-values"})
    void printsAHelmCommandThatKeepsTheValues(String helm, String option) throws IOException {
        install("docker", "mvn", "helm");
        Files.writeString(home.resolve("helm.version"), helm);

        assertThat(run("hack/push", "").ok()).contains(" " + option + " ");
    }

    @Test
    void rebuildsOnANewBaseImageAndOnlyWarnsIfItCannotPull() throws IOException {
        install("docker", "mvn");
        run("hack/push", "").ok();
        Files.writeString(home.resolve("base"), "patched");
        run("hack/push", "").ok();
        assertThat(calls("docker build")).hasSize(4);

        Files.writeString(home.resolve("failing"), "docker pull");
        Command.Result offline = run("hack/push", "");

        assertThat(offline.ok()).contains("Pushed");
        assertThat(offline.err()).contains("Warning: could not pull", "docker pull is broken");
        assertThat(calls("docker build")).hasSize(4);
    }

    @Test
    void prefersInstalledToolsAndThenDownloadsToCompiling() throws IOException {
        install("docker", "go", "kubectl", "helm");
        publishTools();
        assertThat(run("hack/client", "helm").ok()).startsWith(bin.toString());

        Files.writeString(home.resolve("helm.version"), "v3.19.0");
        run("hack/probe", "downloads", "helm", "demo-cluster").ok();

        assertThat(releases.downloads()).hasSize(2).allMatch(path -> path.matches(".*/(helm|kind)-[^/]*"));
        assertThat(calls("go ")).allMatch(call -> call.startsWith("go env"));
    }

    @ParameterizedTest
    @CsvSource({"go1.26.8, local, 1", "go1.26.8, auto, 0", "go1.27.0, local, 0"})
    void downloadsGoIfTheInstalledOneCannotBuildThePlugin(String version, String toolchain, int downloads)
            throws IOException {
        install("go");
        replaceGo("\"$HOME/bin/go\" \"$@\"");
        Files.writeString(home.resolve("go.version"), version);
        Files.writeString(home.resolve("toolchain"), toolchain);
        publishTools();

        run("hack/probe", "go").ok();

        assertThat(releases.downloads()).hasSize(downloads);
    }

    @ParameterizedTest
    @CsvSource({"v0.31.0, true", "v0.24.0, false"})
    void pinsTheNodeUnlessKindIsOlder(String version, boolean pinned) throws IOException {
        install("docker", "kind");
        Files.writeString(home.resolve("kind.version"), "kind " + version + " go1.25.5 darwin/arm64");

        run("hack/cluster", "up", "demo").ok();

        assertThat(calls("kind create").getFirst().contains("--image kindest/node:v1.34."))
                .isEqualTo(pinned);
    }

    @Test
    void takesPlatformAndDigestFromPodman() throws IOException {
        install("docker", "mvn");
        Files.createFile(home.resolve("podman"));

        assertThat(run("hack/push", "").ok()).contains("Pushed for linux/arm64", "agent.image.digest=sha256:1");
    }

    @ParameterizedTest
    @CsvSource({
        "docker.io/someone, docker.io/someone, ringrift-agent",
        "someone, docker.io/someone, ringrift-agent",
        "index.docker.io/someone/, docker.io/someone, ringrift-agent",
        "localhost:5000, localhost:5000, ringrift/agent"
    })
    void printsTheNamesThatItPushed(String given, String expected, String repository) throws IOException {
        install("docker", "mvn");
        registry = given;

        assertThat(run("hack/push", "").ok())
                .contains("agent.image.registry=" + expected + " --set agent.image.repository=" + repository);
        assertThat(calls("docker push " + expected + "/" + repository + ":")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent", "operator"})
    void aLaterPushLeavesTheEarlierImageATag(String program) throws IOException {
        install("docker", "mvn");
        String push = "docker push " + registry + "/ringrift/" + program + ":";
        run("hack/push", "").ok();
        List<String> earlier = calls(push);
        Files.delete(home.resolve("calls"));
        Files.writeString(home.resolve("base"), "patched");

        run("hack/push", "").ok();

        List<String> later = calls(push);
        assertThat(earlier).as("the version's tag moves").containsAnyElementsOf(later);
        assertThat(earlier).as("another tag stays").anyMatch(call -> !later.contains(call));
    }

    @Test
    void pushesAgainToARegistryWithImmutableTags() throws IOException {
        install("docker", "mvn");
        Files.createFile(home.resolve("immutable"));
        run("hack/push", "").ok();
        Files.writeString(home.resolve("base"), "patched");

        Command.Result again = run("hack/push", "");

        assertThat(again.ok())
                .contains("helm upgrade", " image.digest=sha256:0", " agent.image.digest=sha256:0", "agent@sha256:0");
        assertThat(again.err()).contains("the tag is immutable").doesNotContain("login");
    }

    @Test
    void printsACommandThatUpdatesTheAgents() throws IOException {
        install("docker", "mvn");

        assertThat(AgentUpdateCommand.patchesOf(run("hack/push", "").ok()))
                .containsExactlyElementsOf(AgentUpdateCommand.patchesFor(
                        registry + "/ringrift/agent@sha256:" + "0".repeat(64), "team-a", "team-b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker.io", "docker.io/a/b", "https://example.com", "example.com/Team"})
    void refusesAnInvalidRegistryBeforeItBuilds(String given) {
        registry = given;

        assertThat(failure("hack/push", "")).contains("RINGRIFT_REGISTRY is '" + given + "'");
    }

    @Test
    void refusesAKubernetesThatIsNotSupported() {
        var result = Command.run(
                "env",
                "RINGRIFT_KUBE_VERSION=1.28",
                Tools.project("e2e/kube/kube").toString(),
                "server");

        assertThat(result.exit()).isOne();
        assertThat(result.err()).contains("RINGRIFT_KUBE_VERSION is '1.28'", "from 1.29 on");
    }

    private void publishTools() throws IOException {
        releases.publish(Files.readString(Path.of("src/test/resources/scripts/stand-in.sh")));
    }

    private void removeGo() throws IOException {
        replaceGo("return 127");
    }

    /** The scripts also look for Go in its usual directories, where this machine may have it. */
    private void replaceGo(String command) throws IOException {
        Files.writeString(home.resolve("old-bash"), "go() { " + command + "; }\n", StandardOpenOption.APPEND);
    }

    private void giveACluster() throws IOException {
        install("docker", "mvn", "go", "kind", "kubectl", "helm");
        kubeconfig = Files.createFile(home.resolve("kubeconfig")).toString();
    }

    private void install(String... programs) throws IOException {
        for (String program : programs) {
            writeProgram(program, Files.readString(Path.of("src/test/resources/scripts/stand-in.sh")));
        }
    }

    private void forward(String program, String real) throws IOException {
        writeProgram(program, "#!/bin/sh\nexec " + real + " \"$@\"\n");
    }

    private void writeProgram(String name, String script) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(bin.resolve(name), script), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Command.Result run(String script, String... arguments) {
        Stream<String> command = Stream.of(
                "env",
                "-i",
                "HOME=" + home,
                "PATH=" + bin,
                "KUBECONFIG=" + kubeconfig,
                "RINGRIFT_REGISTRY=" + registry,
                "RINGRIFT_DOWNLOAD_MIRROR=" + releases.url(),
                "DOCKER_DEFAULT_PLATFORM=" + platform,
                "BASH_ENV=" + home.resolve("old-bash"),
                "JAVA_HOME=" + System.getProperty("java.home"),
                clone.resolve(script).toString());
        return Command.run(Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
    }

    private String failure(String script, String argument) {
        Command.Result result = run(script, argument);
        assertThat(result.exit()).as(result.err()).isNotZero();
        return result.err();
    }

    private List<String> calls(String beginning) throws IOException {
        try (Stream<String> calls = Files.lines(home.resolve("calls"))) {
            return calls.filter(call -> call.startsWith(beginning)).toList();
        }
    }
}
