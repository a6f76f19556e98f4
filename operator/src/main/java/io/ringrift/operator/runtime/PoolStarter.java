package io.ringrift.operator.runtime;

import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.processing.Controller;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.pool.io.PoolController;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/** Starts and stops the pools' controller with the operator. */
@Singleton
final class PoolStarter {
    /** After the SDK has registered and started the clusters' controller. */
    private static final int LAST = Integer.MAX_VALUE;

    @SuppressWarnings("unchecked") // Its resource class is checked.
    void start(
            @Observes @Priority(LAST) StartupEvent event,
            Operator operator,
            PoolController pools,
            Leadership leadership) {
        operator.getRegisteredControllers().stream()
                .filter(controller -> controller.getConfiguration().getResourceClass() == RingRiftCluster.class)
                .forEach(clusters -> pools.start(
                        (Controller<RingRiftCluster>) clusters,
                        () -> leadership.leads() && operator.getRuntimeInfo().isStarted()));
    }

    /** Runs before the Lease is given back. */
    void stop(@Observes ShutdownEvent event, PoolController pools) {
        pools.close();
    }
}
