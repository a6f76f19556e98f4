package io.ringrift.operator.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.TypedLocalObjectReference;
import io.fabric8.kubernetes.api.model.TypedObjectReference;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.workload.DesiredStatefulSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StorageOriginTest {
    private static final String MISTYPED = "{size: 1Gi, storageClassName: fsat}";
    private static final String CORRECTED = "{size: 1Gi, storageClassName: fast}";

    @Test
    void aWorkloadIsOutdatedByAnotherWishAlone() {
        StatefulSet workload = workload(MISTYPED);
        template(workload).getSpec().setStorageClassName("what-a-webhook-prefers");

        assertThat(StorageOrigin.outdatedWorkload(model(MISTYPED, workload))).isEmpty();
        assertThat(StorageOrigin.outdatedWorkload(model(MISTYPED.replace("1Gi", "1024Mi"), workload)))
                .isEmpty();
        assertThat(StorageOrigin.outdatedWorkload(model(CORRECTED, workload))).isPresent();
        assertThat(StorageOrigin.outdatedWorkload(model("null", workload))).isPresent();
        assertThat(StorageOrigin.isDisposable(model(MISTYPED, workload), claim(workload)))
                .isFalse();
    }

    @Test
    void whatAnEarlierVersionMadeStaysUntilItIsCorrected() {
        StatefulSet earlier = workload(MISTYPED);
        earlier.getMetadata().setAnnotations(Map.of());
        template(earlier).getMetadata().setAnnotations(Map.of());
        assertThat(StorageOrigin.outdatedWorkload(model(MISTYPED, earlier))).isEmpty();

        StatefulSet applied = DesiredStatefulSet.of(model(MISTYPED, earlier));
        assertThat(StorageOrigin.isDisposable(model(MISTYPED, applied), claim(earlier)))
                .isFalse();
        assertThat(StorageOrigin.isDisposable(model(CORRECTED, applied), claim(earlier)))
                .isTrue();
    }

    @Test
    void aClaimThatHoldsSomethingOrIsNotOursIsNeverDisposable() {
        ClusterModel corrected = model(CORRECTED, workload(CORRECTED));
        assertThat(StorageOrigin.isDisposable(corrected, claim(workload(MISTYPED))))
                .isTrue();

        List<Consumer<PersistentVolumeClaim>> reasons = List.of(
                claim -> claim.getSpec().setVolumeName("bound"),
                claim -> claim.getSpec().setDataSource(new TypedLocalObjectReference()),
                claim -> claim.getSpec().setDataSourceRef(new TypedObjectReference()),
                claim -> claim.getSpec().setSelector(new LabelSelector()),
                claim -> claim.getMetadata().setLabels(corrected.selector()));
        assertThat(reasons).allSatisfy(reason -> {
            PersistentVolumeClaim claim = claim(workload(MISTYPED));
            reason.accept(claim);
            assertThat(StorageOrigin.isDisposable(corrected, claim)).isFalse();
        });
    }

    private static ClusterModel model(String storage, StatefulSet existing) {
        return Clusters.model("{stage: 0, storage: " + storage + "}").with(Optional.ofNullable(existing));
    }

    private static StatefulSet workload(String storage) {
        return DesiredStatefulSet.of(model(storage, null));
    }

    private static PersistentVolumeClaim claim(StatefulSet workload) {
        ClusterModel model = model(MISTYPED, workload);
        return ClaimTemplates.claimOf(model, template(workload), model.members().getFirst());
    }

    private static PersistentVolumeClaim template(StatefulSet workload) {
        return workload.getSpec().getVolumeClaimTemplates().getFirst();
    }
}
