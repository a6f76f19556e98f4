package io.ringrift.agent.telemetry;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Ends the process when memory runs out, because an agent that goes on passes its probes and does no work. The flag
 * ExitOnOutOfMemoryError does not cover direct memory, and a jar cannot set it.
 */
@SuppressWarnings("ReachabilityFenceUsage") // The fences keep allocations from being optimized away.
public final class OutOfMemoryExit {
    /** The status that the JVM's flag gives. */
    private static final int STATUS = 3;

    private static final byte[] MESSAGE =
            "[Agent] Exits because of an OutOfMemoryError. Raise spec.agent.resources.limits.memory, or -Xmx.\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private static final int MAX_CAUSES = 16;

    /** The size of one request. */
    private static final int PROBE_BYTES = 1 << 20;

    private OutOfMemoryExit() {}

    public static void install() {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            ifCauseOf(failure);
            System.err.print("Exception in thread \"" + thread.getName() + "\" ");
            failure.printStackTrace();
        });
        Thread.ofPlatform().name("memory-watch").daemon().start(OutOfMemoryExit::watchHeap);
    }

    /** For the places where failures end. A lack of threads is no reason: it passes, and its callers handle it. */
    public static void ifCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof OutOfMemoryError
                    && !String.valueOf(cause.getMessage()).contains("native thread")) {
                exit();
            }
            cause = cause.getCause();
        }
    }

    /** For rare moments of suspicion, because the probe's memory is freed only by a later collection. */
    public static void ifDirectMemoryIsFull() {
        try {
            Reference.reachabilityFence(ByteBuffer.allocateDirect(2 * PROBE_BYTES));
        } catch (OutOfMemoryError full) {
            exit();
        }
    }

    /**
     * Notices a full heap even if a library swallows the error: the JVM clears all soft references before it throws one.
     * It also clears them for their age, so only a failed allocation counts.
     */
    private static void watchHeap() {
        ReferenceQueue<Object> cleared = new ReferenceQueue<>();
        try {
            while (true) {
                SoftReference<Object> canary = new SoftReference<>(new Object(), cleared);
                cleared.remove();
                Reference.reachabilityFence(canary);
                Reference.reachabilityFence(new byte[PROBE_BYTES]);
            }
        } catch (OutOfMemoryError full) {
            exit();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void exit() {
        try {
            System.err.write(MESSAGE, 0, MESSAGE.length);
            System.err.flush();
        } finally {
            Runtime.getRuntime().halt(STATUS);
        }
    }
}
