package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build strips from the jar what nobody calls; what is found by a name that stands in a file has to be there. */
class AgentJarIT {
    private static final String SERVICES = "META-INF/services/";

    @Test
    void everyProviderOfAServiceThatCanBeAskedForIsThere() throws IOException {
        try (JarFile jar = new JarFile(AgentProcess.jar().toFile())) {
            List<JarEntry> services = jar.stream()
                    .filter(entry -> entry.getName().startsWith(SERVICES) && !entry.isDirectory())
                    .filter(entry -> has(jar, entry.getName().substring(SERVICES.length())))
                    .toList();
            assertThat(services).hasSizeGreaterThan(2);
            for (JarEntry service : services) {
                assertThat(names(jar, service))
                        .as(service.getName())
                        .isNotEmpty()
                        .allMatch(provider -> has(jar, provider));
            }
        }
    }

    /** Netty takes another way then, and looks up by name what it needs for it. */
    @Test
    void startsWhereJavaAllowsNoUnsafe(@TempDir Path directory) throws InterruptedException {
        try (AgentCluster cluster = new AgentCluster(directory, 1, Map.of())) {
            cluster.agent("n-0").startWith("-Dio.netty.noUnsafe=true");
            assertThat(cluster.awaitLeader().getString("leader")).isEqualTo("n-0");
        }
    }

    private static boolean has(JarFile jar, String type) {
        return jar.getEntry(type.replace('.', '/') + ".class") != null;
    }

    private static List<String> names(JarFile jar, JarEntry file) throws IOException {
        try (InputStream text = jar.getInputStream(file)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        }
    }
}
