package io.ringrift.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaPageTest {
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @ParameterizedTest
    @CsvSource({
        "@Override, ReportTask",
        "@Bean, ShopApplication",
        "@EventListener, RunningPeers",
        "Stock addOne, Inventory"
    })
    void theExamplesAreThoseOfTheSample(String beginning, String className) throws IOException {
        String page = Files.readString(Tools.project("docs/use/java.md"));
        String source = Files.readString(
                Tools.project("samples/spring-boot/src/main/java/com/example/shop/" + className + ".java"));

        assertThat(EXAMPLE.matcher(page).results().map(found -> found.group(1)))
                .filteredOn(example -> example.startsWith(beginning))
                .isNotEmpty()
                .allSatisfy(example -> assertThat(source).containsIgnoringWhitespaces(example));
    }
}
