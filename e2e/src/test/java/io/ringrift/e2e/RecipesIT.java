package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringrift.e2e.docs.Markdown;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipes for submitters work as written, on a machine that has only the Python package and a kubeconfig. */
@Tag("long")
@OnKubernetes
@Order(4)
class RecipesIT {
    private static final Markdown SUBMITTING = Markdown.read(Tools.project("docs/use/submitting.md"));
    private static final String CONNECT = "export RINGRIFT_URL=kube://default/worker\n";
    private static final String POOL = """
            apiVersion: ringrift.io/v1alpha1
            kind: RingRiftPool
            metadata: {name: spare}
            spec:
              cluster: worker
              scaling: {workTypes: [train], min: 0, max: 1}
              template:
                spec:
                  containers:
                    - {name: worker, image: "ringrift/worker:%s", command: [ringrift, run, train, --, python, -V]}
            """.formatted(System.getProperty("ringrift.version"));

    @TempDir
    private static Path home;

    private static Kubernetes kubernetes;

    @BeforeAll
    static void install(Kubernetes given, Release release) {
        kubernetes = given;
        kubernetes.loadWorkerImage();
        shell("""
                kubectl apply -f '%s'
                python3 -m venv venv
                venv/bin/pip install -q '%s'
                kubectl wait --for=condition=RolledOut rrc/worker --timeout=150s
                """.formatted(Tools.project("samples/worker.yaml"), Tools.project("clients/python")))
                .ok();
    }

    @AfterAll
    static void remove() throws IOException {
        kubernetes.kubectlWith(blocks("submitting.md", "yaml"), "delete", "--ignore-not-found", "-f", "-");
        kubernetes.kubectl("delete", "--ignore-not-found", "job/nightly-now", "rrp/spare", "rrc/worker");
    }

    @Test
    void aSweepRunsFromALaptop() throws IOException {
        Files.writeString(home.resolve("sweep.py"), blocks("sweeps.md", "python"));

        assertThat(shell(blocks("sweeps.md", "sh") + "python sweep.py").ok())
                .contains("4 deleted\n", "0\n1\n2\n", "{'typo': 1} failed KeyError");
        assertThat(Files.readAllLines(home.resolve("seeds.jsonl")))
                .hasSize(4)
                .allMatch(line -> line.contains("counted"));
    }

    @Test
    void anotherPodSubmitsWithWhatThePageGivesIt() {
        kubernetes
                .kubectlWith(SUBMITTING.blocks("yaml").getFirst(), "apply", "-f", "-")
                .ok();

        shell("kubectl wait --for=condition=Complete job/submit --timeout=2m").ok();
    }

    @Test
    void ciSubmitsWithoutKubernetesAndReadsNoKey() throws IOException {
        assumeTrue(kubernetes.faults().isPresent(), "only the network of e2e/kube can get another machine");
        shell(withNodePort(blocks("submitting.md", "bash"))).ok();
        String step = SUBMITTING.blocks("sh").getFirst();

        startOnMachineBesideTheNodes(
                "ci.out",
                "unset KUBECONFIG\nRINGRIFT_JOIN=$(cat ci.sh)\nCI_COMMIT_SHA=1a2b3c\n" + step + step
                        + "ringrift kv get any");

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () -> assertThat(home.resolve("ci.out")).content().endsWith("exit 77\n"));
        assertThat(Files.readAllLines(home.resolve("results.jsonl")))
                .hasSize(4)
                .allMatch(line -> line.contains("submitted_by"));
    }

    @Test
    void aRentedMachineWorksUntilItsTokenIsRevokedAndOnlyThenAPoolGrows() throws IOException {
        assumeTrue(kubernetes.faults().isPresent(), "only the network of e2e/kube can get another machine");
        Files.writeString(home.resolve("train.py"), """
                import os, time
                print("trained", flush=True)
                while os.path.exists("hold"):
                    time.sleep(0.1)
                """);
        String pods = "kubectl get pods worker-0 worker-1 worker-2 -o jsonpath='{.items[*].metadata.uid}'";
        String before = shell(pods).ok();
        String[] recipe = blocks("rented-machine.md", "sh").split("(?m)^(?=\\. \\./join)");
        shell(withNodePort(recipe[0])).ok();
        startOnMachineBesideTheNodes("rented.out", recipe[1]);
        shell(CONNECT + """
                timeout 120 ringrift work add train '{}' --id rented-1 --wait
                touch hold
                ringrift work add train '{}' --id rented-2 --max-attempts 1
                timeout 60 sh -c 'until ringrift work get rented-2 | grep running; do sleep 1; done'
                """).ok();
        kubernetes.kubectlWith(POOL, "apply", "-f", "-").ok();
        shell("kubectl wait --for=condition=RolledOut rrp/spare --timeout=1m").ok();

        assertThat(shell("kubectl ringrift status worker || true").ok())
                .containsPattern("rented--.* last seen .* ago .*rented-2")
                .contains("pool spare: 0 of 0 pods");
        shell("timeout 10 kubectl ringrift token revoke worker rented").ok();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(home.resolve("rented.out"))
                        .content()
                        .contains("trained", "was revoked")
                        .endsWith("exit 77\n"));
        shell(CONNECT + "timeout 150 ringrift work wait rented-2").ok();

        // Both commands wait for the pool's agent too.
        assertThat(shell("""
                        kubectl wait --for=condition=Ready pod -l ringrift.io/pool=spare --timeout=1m
                        timeout 10 kubectl ringrift token create worker brief --role read 2>&1 > /dev/null
                        timeout 10 kubectl ringrift token revoke worker brief
                        kubectl delete rrp spare
                        """).ok()).doesNotContain("may not work yet");
        assertThat(shell(pods).ok()).isEqualTo(before);
    }

    @Test
    void aNightlyRunThatStartsTwiceAddsOneItem() throws IOException {
        kubernetes
                .kubectlWith(SUBMITTING.blocks("yaml").getLast(), "apply", "-f", "-")
                .ok();
        String run = SUBMITTING.blocks("sh").getLast();

        shell(run + "kubectl delete job nightly-now").ok();

        assertThat(shell(run).ok().lines().filter(line -> line.matches("nightly-\\d{4}-.*")))
                .hasSize(1);
    }

    @Test
    void waitsSurviveTheReplacementOfEveryMemberAndANewToken() throws IOException {
        // With a window of one, the second item is submitted after the changes, and needs the new token.
        Files.writeString(home.resolve("survivor.py"), """
                import ringrift
                configs = [{"to": 0}, {"to": 1}]
                results = ringrift.Client().work.map("count", configs, name="survivor", window=1)
                print([result["counted"] for result in results])
                """);
        shell(CONNECT + """
                ringrift work pause count
                ringrift work add count '{"to": 0}' --id awaited
                (python survivor.py; echo "map: $?") > map.out 2>&1 &
                (ringrift work wait awaited; echo "wait: $?") > wait.out 2>&1 &
                until ringrift work get survivor-1; do sleep 1; done
                kubectl patch secret worker-credential -p '{"stringData": {"token": "a-new-token-for-this-test"}}'
                kubectl annotate rrc worker ringrift.io/revoke-old-tokens=1
                """).ok();
        try {
            for (int member = 0; member < 3; member++) {
                shell("""
                        kubectl delete pod worker-%1$d
                        until kubectl wait --for=condition=Ready pod/worker-%1$d; do sleep 1; done
                        """.formatted(member)).ok();
            }
            await().atMost(Duration.ofMinutes(6))
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> shell("""
                            kubectl get secret worker-token-ring -o jsonpath='{.data.token}' | base64 -d | grep a-new
                            kubectl wait --for=condition=CredentialCurrent rrc/worker --timeout=0
                            """).exit() == 0);
        } finally {
            shell(CONNECT + "ringrift work resume count").ok();
        }

        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            assertThat(home.resolve("map.out")).content().endsWith("[0, 1]\nmap: 0\n");
            assertThat(home.resolve("wait.out")).content().endsWith("wait: 0\n");
        });
    }

    /** This cluster has no load balancers, and join would wait half a minute for one. */
    private static String withNodePort(String recipe) {
        return recipe.replace("\"outside\":{}", "\"outside\":{\"serviceType\":\"NodePort\"}");
    }

    /** The nodes' network is isolated, so the machine is a further address on their switch. */
    private static void startOnMachineBesideTheNodes(String output, String script) throws IOException {
        Files.writeString(home.resolve("machine.sh"), """
                ip address replace 10.88.0.99/24 dev br0
                ip address replace fd00:10:88::99/64 dev br0 nodad
                %s
                echo "exit $?"
                """.formatted(script));
        shell("timeout 5m '%s' switch %s sh machine.sh > %s 2>&1 &"
                        .formatted(Tools.project("e2e/kube/kube"), kubernetes.clusterName(), output))
                .ok();
    }

    /** The page's code in one language, as one script or one stream of documents. */
    private static String blocks(String page, String language) {
        return String.join(
                language.equals("yaml") ? "---\n" : "",
                Markdown.read(Tools.project("docs/use").resolve(page)).blocks(language));
    }

    private static Command.Result shell(String script) {
        String path = String.join(
                File.pathSeparator,
                home.resolve("venv/bin").toString(),
                Tools.project("target").toString(),
                Path.of(Tools.kubectl()).getParent().toString(),
                System.getenv("PATH"));
        return Command.run(
                Map.of("KUBECONFIG", kubernetes.kubeconfig().toString(), "PATH", path),
                "",
                List.of("bash", "-ec", "cd '" + home + "'\n" + script));
    }
}
