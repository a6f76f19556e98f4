package io.ringrift.agent;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * Resizes this process's heap. The serial collector sizes the young generation only in a full collection, as a fraction of the old one, and the old
 * one by the share that is to be free. That share is the one setting that Java lets a running program change.
 *
 * <p>Every method blocks. Thread-safe.
 */
final class Heap {
    private static final String LEAST_FREE = "MinHeapFreeRatio";
    private static final String MOST_FREE = "MaxHeapFreeRatio";

    /** In percent. Free space is only reserved: it is not resident until it is used. */
    private static final String FREE_WHEN_BUSY = "95";

    /** In bytes. A young generation that starts larger is not the image's, and is left as it was set. */
    private static final long SMALL_YOUNG = 2 << 20;

    private Runnable undo = () -> {};

    /** Call once before each {@link #shrink}. Only now are the management classes loaded, which an agent at rest does without. */
    synchronized void grow() {
        HotSpotDiagnosticMXBean java = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (!Boolean.parseBoolean(option(java, "UseSerialGC"))
                || Long.parseLong(option(java, "NewSize")) > SMALL_YOUNG) {
            return;
        }
        String least = option(java, LEAST_FREE);
        String most = option(java, MOST_FREE);
        // Java refuses a least share that is above the most, so the order matters.
        java.setVMOption(MOST_FREE, "100");
        java.setVMOption(LEAST_FREE, FREE_WHEN_BUSY);
        undo = () -> {
            java.setVMOption(LEAST_FREE, least);
            java.setVMOption(MOST_FREE, most);
        };
        System.gc();
    }

    /** Collects everything, and gives a part of what is free back to the system. */
    synchronized void shrink() {
        undo.run();
        undo = () -> {};
        System.gc();
    }

    private static String option(HotSpotDiagnosticMXBean java, String name) {
        return java.getVMOption(name).getValue();
    }
}
