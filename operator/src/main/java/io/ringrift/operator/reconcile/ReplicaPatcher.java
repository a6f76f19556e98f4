package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Ownership;
import java.time.InstantSource;
import java.util.function.Consumer;

/** Scales a StatefulSet whose other changes were refused, so that new pods run the accepted template. Thread-safe. */
final class ReplicaPatcher {
    private static final PatchContext MERGE = new PatchContext.Builder()
            .withPatchType(PatchType.JSON_MERGE)
            .withFieldManager(ObjectApplier.FIELD_MANAGER)
            .build();

    private final OneTry client;

    /** Not shared, because a success would clear the remembered refusal of the template. */
    private final ObjectWrites writes;

    ReplicaPatcher(OneTry client, InstantSource clock) {
        this.client = client;
        this.writes = new ObjectWrites(clock);
    }

    /** A failure is retried with the whole change, whose refusal is already reported. */
    void scale(ClusterModel model, StatefulSet stored, Consumer<StatefulSet> written) {
        int replicas = model.runningMembers().size();
        if (!Ownership.isOurs(model, stored) || stored.getSpec().getReplicas() == replicas) {
            return;
        }
        StatefulSet scaled =
                stored.edit().editSpec().withReplicas(replicas).endSpec().build();
        String patch = "{\"spec\":{\"replicas\":" + replicas + "}}";
        var _ = writes.attempt(
                scaled,
                () -> writes.write(
                        scaled, () -> client.call(once -> once.resource(stored).patch(MERGE, patch)), written));
    }
}
