package io.ringrift.operator.workload;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.ringrift.operator.model.ClusterModel;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TemplateAdditionsTest {
    private static final String RELOADED = "reloader.stakater.com/last-reloaded-from";

    private final ClusterModel model = model("{stage: 0, template: {spec: {containers: [{name: w, image: w}]}}}");
    private final StatefulSet workload = DesiredStatefulSet.of(model);
    private final Pod first = newPod();

    @Test
    void aVariableOutdatesPodsEachTimeItChanges() {
        assertThat(isOutdated(first)).isFalse();
        EnvVar variable = addVariable("STAKATER_APP_CONFIGMAP");
        Pod second = newPod();
        assertThat(isOutdated(first)).isTrue();
        assertThat(isOutdated(second)).isFalse();
        variable.setValue("changed");
        assertThat(isOutdated(second)).isTrue();
    }

    @Test
    void anAnnotationOfAnyToolOutdatesPodsUnlessTheyAreOfThePresentRevision() {
        annotate("vso.secrets.hashicorp.com/restartedAt", "now");
        assertThat(isOutdated(first)).isTrue();
        assertThat(isOutdated(newPod())).isFalse();

        workload.getMetadata().setGeneration(2L);
        workload.setStatus(new StatefulSetStatusBuilder()
                .withObservedGeneration(2L)
                .withUpdateRevision("demo-b")
                .build());
        first.getMetadata().getLabels().put("controller-revision-hash", "demo-b");
        assertThat(isOutdated(first)).isFalse();
    }

    @Test
    void aChangeOfTheOperatorsOwnObjectsOutdatesNothing() {
        addVariable("STAKATER_DEMO_RUNTIME_CONFIGMAP");
        annotate(RELOADED, "{\"type\":\"SECRET\",\"name\":\"demo-token-ring\",\"hash\":\"1\"}");
        assertThat(isOutdated(first)).isFalse();
    }

    @Test
    void whatAnOlderOperatorIgnoredOutdatesNothingUntilItChanges() {
        workload.getMetadata().getAnnotations().remove(TemplateAdditions.INHERITED);
        annotate(RELOADED, "before the upgrade");
        assertThat(isOutdated(first)).isFalse();

        workload.setMetadata(
                DesiredStatefulSet.of(model.with(Optional.of(workload))).getMetadata());
        assertThat(isOutdated(first)).isFalse();

        annotate(RELOADED, "after the upgrade");
        workload.setMetadata(
                DesiredStatefulSet.of(model.with(Optional.of(workload))).getMetadata());
        assertThat(isOutdated(first)).isTrue();
    }

    @Test
    void commonMetadataOnItsWayOutIsNoAddition() {
        StatefulSet before = DesiredStatefulSet.of(model("{stage: 0, commonMetadata: {annotations: {a: b}}}"));
        assertThat(TemplateAdditions.of(model("{stage: 0}"), before)).isEqualTo(TemplateAdditions.NONE);
    }

    @Test
    void reloaderIsToldToLeaveOutTheOperatorsObjects() {
        assertThat(Reloader.exclusions(model)).isEmpty();
        ClusterModel watched = model("{stage: 0, commonMetadata: {annotations: {reloader.stakater.com/auto: 'true',"
                + " configmaps.exclude.reloader.stakater.com/reload: mine}}}");
        assertThat(DesiredStatefulSet.of(watched).getMetadata().getAnnotations())
                .containsEntry("reloader.stakater.com/auto", "true")
                .containsEntry("configmaps.exclude.reloader.stakater.com/reload", "mine,demo-runtime")
                .containsEntry("secrets.exclude.reloader.stakater.com/reload", "demo-token-ring,demo-gossip,demo-tls");
    }

    private EnvVar addVariable(String name) {
        var variable = new EnvVar(name, "1", null);
        workload.getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .add(variable);
        return variable;
    }

    private void annotate(String key, String value) {
        workload.getSpec().getTemplate().getMetadata().getAnnotations().put(key, value);
    }

    private Pod newPod() {
        var template = workload.getSpec().getTemplate();
        return new PodBuilder()
                .withMetadata(template.getMetadata())
                .withSpec(template.getSpec())
                .build();
    }

    private boolean isOutdated(Pod pod) {
        return TemplateAdditions.of(model, workload).areMissingIn(pod);
    }
}
