package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.util.function.Consumer;

/** Lists objects of which there may be any number. A list without a limit comes whole, and may not fit in the heap. */
public final class PagedLister {
    /** A node takes some 60 KB of heap while it is read, and several threads may list at once. */
    private static final long SIZE = 100;

    private PagedLister() {}

    /** Passes each object to {@code reader}, which should keep only what it needs. */
    public static <T extends HasMetadata> void forEach(
            Listable<? extends KubernetesResourceList<T>> objects, Consumer<T> reader) {
        String next = null;
        do {
            KubernetesResourceList<T> page = objects.list(
                    new ListOptionsBuilder().withLimit(SIZE).withContinue(next).build());
            page.getItems().forEach(reader);
            next = page.getMetadata().getContinue();
        } while (next != null && !next.isEmpty());
    }
}
