package io.ringrift.e2e.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is released together has one version. */
class VersionsTest {
    @ParameterizedTest
    @CsvSource({
        "helm/ringrift/Chart.yaml, '^version: (.*)$'",
        "helm/ringrift/Chart.yaml, '^appVersion: (.*)$'",
        "helm/ringrift/Chart.yaml, 'image: ringrift/\\w+:(.*)$'",
        "clients/python/pyproject.toml, '^version = \\\"(.*)\\\"$'",
        "clients/python/src/ringrift/__init__.py, '^__version__ = \\\"(.*)\\\"$'",
        "operator/src/main/java/io/ringrift/operator/model/Release.java, 'CURRENT = parse..([0-9.]+)'",
        "clients/python/Dockerfile, '/worker:(\\S+)'",
        "docs/start/adopt.md, '/worker:(\\S+)'",
        "samples/adopt/scheduler.yaml, '/worker:(\\S+)'",
        "samples/leader.yaml, '/worker:(\\S+)'",
        "samples/pools.yaml, '/worker:(\\S+)'",
        "samples/shards.yaml, '/worker:(\\S+)'",
        "samples/spring-boot/pom.xml, '<ringrift.version>(.*)</'",
        "samples/spring-boot/shop.yaml, '/shop:(\\S+)'",
        "docs/use/java.md, '<version>(.*)</'",
        "samples/worker.yaml, '/worker:(\\S+)'",
        "agent/src/main/resources/io/ringrift/agent/api/openapi.json, '^  \\\"version\\\": \\\"(.*)\\\"'"
    })
    void everythingHasTheVersionOfTheParentPom(String file, String line) throws IOException {
        assertThat(Pattern.compile(line, Pattern.MULTILINE)
                        .matcher(Files.readString(Tools.project(file)))
                        .results()
                        .map(found -> found.group(1)))
                .as("%s in %s", line, file)
                .containsOnly(Tools.version());
    }
}
