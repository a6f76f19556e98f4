package io.ringrift.e2e.promises;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the newest version of each stored or transmitted format from the agent's sources. */
final class Formats {
    /** The constant that holds each version, in whichever package its class is. */
    private static final Map<String, String> CONSTANTS = Map.of(
            "log entries", "EntryKinds.HIGHEST_READ",
            "snapshots and backups", "Formats.NEWEST",
            "Raft frames", "Hello.NEWEST",
            "HTTP messages", "MessageCodec.VERSION",
            "SWIM packets", "Wire.VERSION",
            "forwarded requests", "StateBatch.VERSION",
            "forwarded waits", "LongPollBatch.VERSION");

    private Formats() {}

    /** Returns lines such as "log entries 6". */
    static Set<String> of(Path tree) throws IOException {
        Set<String> lines = new TreeSet<>();
        for (Map.Entry<String, String> format : CONSTANTS.entrySet()) {
            lines.add(format.getKey() + " " + version(tree, format.getValue()));
        }
        return lines;
    }

    private static String version(Path tree, String constant) throws IOException {
        String[] names = constant.split("\\.");
        return value(sources(tree, names[0]), names[1])
                .orElseThrow(() -> new AssertionError("The agent has no " + constant + ". Give its new name here."));
    }

    private static String sources(Path tree, String className) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(tree.resolve("agent/src/main/java"))) {
            for (Path file :
                    files.filter(one -> one.endsWith(className + ".java")).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private static Optional<String> value(String source, String constant) {
        return Pattern.compile("\\b(?:int|long) " + constant + " = (\\w+);")
                .matcher(source)
                .results()
                .findFirst()
                .map(found -> found.group(1))
                .flatMap(value -> value.matches("\\d+") ? Optional.of(value) : value(source, value));
    }
}
