package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader finds a feature by its directory only if packages say what they are for. */
class PackagesTest {
    @ParameterizedTest
    @ValueSource(strings = {"agent", "operator"})
    void everyPackageIsDescribed(String module) throws IOException {
        Map<Path, List<String>> packages;
        try (Stream<Path> files = Files.walk(Tools.project(module + "/src/main/java"))) {
            packages = files.filter(Files::isRegularFile)
                    .collect(Collectors.groupingBy(
                            Path::getParent,
                            Collectors.mapping(file -> file.getFileName().toString(), Collectors.toList())));
        }
        assertThat(packages).isNotEmpty().allSatisfy((directory, names) -> {
            assertThat(names).as("%s", directory).contains("package-info.java");
        });
    }
}
