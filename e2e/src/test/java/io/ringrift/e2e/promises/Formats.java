package io.ringrift.e2e.promises;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the newest version of each stored or transmitted format from the agent's sources. */
final class Formats {
    /** The constant that holds each version, in whichever package its class is, and under former class names too. */
    private static final Map<String, String> CONSTANTS = Map.of(
            "log entries", "EntryKinds.NEWEST",
            "snapshots and backups", "ReplicatedState.SNAPSHOT",
            "Raft frames", "Hello.NEWEST",
            "HTTP messages", "MessageCodec.VERSION",
            "SWIM packets", "Wire.VERSION",
            "forwarded requests", "StateBatch.VERSION",
            "forwarded waits", "LongPollBatch|StateWaits.VERSION");

    private Formats() {}

    /** Returns lines such as "log entries 6". */
    static Set<String> of(Path tree) throws IOException {
        Set<String> lines = new TreeSet<>();
        for (Map.Entry<String, String> format : CONSTANTS.entrySet()) {
            String[] names = format.getValue().split("\\.");
            lines.add(format.getKey() + " " + value(sources(tree, names[0]), names[1]));
        }
        return lines;
    }

    private static String sources(Path tree, String className) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(tree.resolve("agent/src/main/java"))) {
            for (Path file : files.filter(one -> one.getFileName().toString().matches("(" + className + ")\\.java"))
                    .toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private static String value(String source, String constant) {
        Matcher found =
                Pattern.compile("\\b(?:int|long) " + constant + " = (\\w+);").matcher(source);
        if (!found.find()) {
            throw new AssertionError("No constant " + constant + ". Was one of these renamed? " + CONSTANTS.values());
        }
        return found.group(1).matches("\\d+") ? found.group(1) : value(source, found.group(1));
    }
}
