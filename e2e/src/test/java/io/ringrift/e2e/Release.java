package io.ringrift.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The operator, installed by Helm 4 with the README's command: the release ringrift in the namespace ringrift-system. */
final class Release implements AutoCloseable {

    static final String NAME = "ringrift";
    static final String NAMESPACE = "ringrift-system";
    static final String OPERATOR = "ringrift-operator";
    static final String TYPE = "ringriftclusters.ringrift.io";
    private static final String VERSION = System.getProperty("ringrift.version");
    private static final String REGISTRY = Objects.requireNonNullElse(System.getenv("RINGRIFT_REGISTRY"), "");

    private final Kubernetes kubernetes;
    private final String chart = packaged("ringrift-" + VERSION + ".tgz");

    /** Installs it; fails where one is installed already, for that is somebody else's. */
    Release(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
        if (kubernetes.kubectl("get", "namespace", NAMESPACE).exit() == 0) {
            throw new AssertionError(
                    "there is a namespace " + NAMESPACE
                            + " already on the cluster that KUBECONFIG names: these tests install, upgrade and remove the operator");
        }
        new Readme(kubernetes).installOperator();
    }

    /** The chart or install.yaml, as users download them. */
    static String packaged(String file) {
        Command.run(Tools.project("hack/release").toString(), "chart").ok();
        return Tools.project("dist").resolve(file).toString();
    }

    /** The reference of one of our images, from the registry that RINGRIFT_REGISTRY names where it is set. */
    static String image(String name) {
        return REGISTRY.isEmpty() ? "ringrift/" + name + ":" + VERSION : REGISTRY + "/ringrift/" + name + ":" + VERSION;
    }

    /** Upgrades the operator with what it was installed with and these settings, and waits until the new one is ready. */
    void upgrade(String... settings) {
        helm("upgrade", chart, "--reuse-values", settings);
    }

    /** Upgrades to the chart's default values, with a standby operator. The next {@link #upgrade} goes back to one. */
    void upgradeToDefaults() {
        String registry = "image.registry=" + REGISTRY;
        kubernetes
                .helm("upgrade", NAME, chart, "-n", NAMESPACE, "--reset-values", "--wait", "--set", registry)
                .ok();
    }

    /** The pods of all operators, including those that are terminating. */
    List<Pod> pods() {
        return kubernetes
                .client()
                .pods()
                .inNamespace(NAMESPACE)
                .withLabel("app.kubernetes.io/component", "operator")
                .list()
                .getItems();
    }

    /** The name of the pod that holds the Lease. */
    String holder() {
        return kubernetes
                .kubectl("get", "lease", "-n", NAMESPACE, OPERATOR, "-o", "jsonpath={.spec.holderIdentity}")
                .ok();
    }

    /** Removes this version, with every cluster, and installs the operator and chart of a released one. */
    void replaceWith(Released released) {
        Path images = released.make("images");
        String hack = Tools.project("hack/cluster").toString();
        Command.run(hack, "load", "e2e", images + "/agent.tar", images + "/operator.tar")
                .ok();
        close();
        String tag = "released-" + released.name();
        String releasedChart = released.make("sources") + "/helm/ringrift";
        String settings = "image.tag=" + tag + ",agent.image.tag=" + tag + ",logging.level=DEBUG";
        helm("install", releasedChart, "--create-namespace", settings);
    }

    /** Upgrades a released operator to this version, with the values that its chart was given. */
    void upgradeFromReleased() {
        helm("upgrade", chart, "--reset-then-reuse-values", "image.tag=", "agent.image.tag=");
    }

    /** Returns to the previous revision, and waits until its operator is ready. */
    void rollBack() {
        kubernetes
                .helm("rollback", NAME, "--namespace", NAMESPACE, "--wait", "--timeout", "2m")
                .ok();
    }

    /** Runs the chart's own test. */
    String test() {
        return kubernetes
                .helm("test", NAME, "--namespace", NAMESPACE, "--logs", "--timeout", "1m")
                .ok();
    }

    /** What a template of the chart makes for the Prometheus operator, which these clusters do not have. */
    JsonNode template(String name) {
        String object = kubernetes
                .helm(
                        "template",
                        NAME,
                        chart,
                        "--namespace",
                        NAMESPACE,
                        "--set",
                        "metrics.serviceMonitor.enabled=true,metrics.prometheusRule.enabled=true",
                        "--show-only",
                        "templates/" + name + ".yaml")
                .ok();
        return new KubernetesSerialization().unmarshal(object, JsonNode.class);
    }

    /** Removes the operator as a user would. */
    void uninstall() {
        kubernetes
                .helm("uninstall", NAME, "--namespace", NAMESPACE, "--wait", "--timeout", "1m")
                .ok();
    }

    /** The node that the operator runs on. */
    String node() {
        return pod("{.items[0].spec.nodeName}");
    }

    /** What the operator says to somebody who forwards a port to its pod. */
    JsonNode operator(String path) {
        return kubernetes.forwarded(NAMESPACE, pod("{.items[0].metadata.name}"), 8080, path);
    }

    private String pod(String jsonpath) {
        return kubernetes
                .kubectl(
                        "get",
                        "pod",
                        "-n",
                        NAMESPACE,
                        "-l",
                        "app.kubernetes.io/component=operator",
                        "-o",
                        "jsonpath=" + jsonpath)
                .ok();
    }

    /** Deletes the operator's pod without a grace period, and does not wait for the next one. */
    void kill() {
        kubernetes
                .kubectl(
                        "delete",
                        "pod",
                        "-n",
                        NAMESPACE,
                        "-l",
                        "app.kubernetes.io/component=operator",
                        "--force",
                        "--grace-period=0")
                .ok();
    }

    /** Stops the operator, as if its node were gone, until {@link #resume()}. */
    void pause() {
        scale(0);
    }

    void resume() {
        scale(1);
    }

    /** Removes all that the tests brought into the cluster, the type and with it every resource included. */
    @Override
    public void close() {
        kubernetes.helm("uninstall", NAME, "--namespace", NAMESPACE, "--ignore-not-found", "--wait");
        kubernetes.kubectl("delete", "crd", TYPE, "ringriftpools.ringrift.io", "--ignore-not-found");
        kubernetes.kubectl("delete", "namespace", NAMESPACE, "--ignore-not-found");
    }

    private void scale(int replicas) {
        String deployment = "deployment/" + OPERATOR;
        kubernetes
                .kubectl("scale", "-n", NAMESPACE, deployment, "--replicas=" + replicas)
                .ok();
        if (replicas == 0) {
            kubernetes
                    .kubectl(
                            "wait",
                            "-n",
                            NAMESPACE,
                            "pod",
                            "-l",
                            "app.kubernetes.io/component=operator",
                            "--for=delete",
                            "--timeout=60s")
                    .ok();
        } else {
            kubernetes
                    .kubectl("rollout", "status", "-n", NAMESPACE, deployment, "--timeout=60s")
                    .ok();
        }
    }

    private void helm(String verb, String chart, String option, String... settings) {
        var arguments = new ArrayList<>(List.of(
                verb,
                NAME,
                chart,
                "--namespace",
                NAMESPACE,
                option,
                "--wait",
                "--timeout",
                "2m",
                // A standby costs CPU at every restart, and most tests want to know where the one operator is.
                "--set",
                "replicas=1",
                "--set",
                "image.registry=" + REGISTRY,
                "--set",
                "agent.image.registry=" + REGISTRY));
        for (String setting : settings) {
            arguments.add("--set");
            arguments.add(setting);
        }
        kubernetes.helm(arguments.toArray(String[]::new)).ok();
    }
}
