package io.ringrift.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The name of a leader task that was given none. All JVMs of one program derive the same one, so only one of them
 * leads. Tasks that look the same get numbers in the order of their start, so that one JVM can run them all.
 */
final class DefaultName {
    private static final Map<String, DefaultName> IN_USE = new ConcurrentHashMap<>();
    private static final Set<Class<?>> CLIENT = Set.of(DefaultName.class, Leadership.class, RingRift.class);

    private final String text;

    DefaultName(LeadTask task) {
        // The rest of a lambda's or a proxy's class name differs between JVMs.
        String type = task.getClass().getName().replaceFirst("\\$\\$.*", "");
        String identity = String.join("\n", System.getProperty("sun.java.command", ""), type, caller());
        UUID stem = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
        int number = 0;
        while (IN_USE.putIfAbsent(stem + "-" + number, this) != null) {
            number++;
        }
        text = stem + "-" + number;
    }

    String text() {
        return text;
    }

    /** Lets the next such task have this number. */
    void free() {
        IN_USE.remove(text, this);
    }

    /** The line of the program that starts the task. */
    private static String caller() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame ->
                                !CLIENT.contains(frame.getDeclaringClass().getNestHost()))
                        .findFirst())
                .map(frame -> frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber())
                .orElse("");
    }
}
