package io.ringrift.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** The JVM flags of the agent's image. */
final class ImageFlags {
    private ImageFlags() {}

    static List<String> withoutCache() throws IOException {
        return Files.readAllLines(AgentProcess.jar().resolveSibling("../../images/agent.jvm")).stream()
                .filter(line -> line.startsWith("-") && !line.startsWith("-XX:AOTCache="))
                .toList();
    }
}
