package io.ringrift.agent.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The table in docs/internals/swim.md of what users of others reported, against the tests that it names. */
class PainsTest {
    private static final Path PAGE = Path.of("..", "docs/internals/swim.md");

    @Test
    void everyTestThatTheTableNamesExists() throws IOException {
        List<String> names = Pattern.compile("\\b([A-Z]\\w+Test)\\b")
                .matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();

        assertThat(names)
                .isNotEmpty()
                .allSatisfy(name -> assertThat(getClass().getResource(name + ".class"))
                        .as(name)
                        .isNotNull());
    }
}
