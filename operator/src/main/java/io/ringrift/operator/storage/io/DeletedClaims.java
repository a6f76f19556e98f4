package io.ringrift.operator.storage.io;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.processing.event.EventSourceRetriever;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.PodAgent;
import java.util.Optional;

/** Finds the claims that were deleted while their pods run. Kubernetes keeps such a claim only until its pod ends. */
public final class DeletedClaims {
    private final InformerEventSource<PersistentVolumeClaim, RingRiftCluster> source;

    public DeletedClaims(EventSourceRetriever<RingRiftCluster> sources) {
        this.source = (InformerEventSource<PersistentVolumeClaim, RingRiftCluster>)
                sources.getEventSourceFor(PersistentVolumeClaim.class);
    }

    /** What the informer keeps of a claim. It sees all claims, because those of an adopted workload lack our labels. */
    public static PersistentVolumeClaim needed(PersistentVolumeClaim claim) {
        ObjectMeta metadata = claim.getMetadata();
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(metadata.getNamespace())
                .withName(metadata.getName())
                .withUid(metadata.getUid())
                .withResourceVersion(metadata.getResourceVersion())
                .withDeletionTimestamp(metadata.getDeletionTimestamp())
                .endMetadata()
                .build();
    }

    /** The claim with that pod's Raft log, if it is being deleted. */
    public Optional<String> of(Pod pod) {
        return PodAgent.dataClaim(pod.getSpec())
                .filter(claim -> source.get(
                                new ResourceID(claim, pod.getMetadata().getNamespace()))
                        .filter(PersistentVolumeClaim::isMarkedForDeletion)
                        .isPresent());
    }
}
