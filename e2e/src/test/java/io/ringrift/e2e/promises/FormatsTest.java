package io.ringrift.e2e.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Released;
import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Users can tell by the version number which formats an agent reads. */
class FormatsTest {
    /** Each line begins with the first release that had the format. */
    private static final Path RELEASED = Released.LISTS.resolve("formats.txt");

    @Test
    void theVersionRisesIfAFormatVersionWasAddedAfterTheLastRelease() throws IOException {
        Released last = Released.last();
        Set<String> added = unreleased(Tools.project("."));

        assertThat(Version.parse(Tools.version()).compareTo(Version.parse(last.version())))
                .as(
                        "%s came after release %s, so raise the version in pom.xml above %s; VersionsTest names the"
                                + " other places",
                        added, last.name(), last.version())
                .isGreaterThanOrEqualTo(added.isEmpty() ? 0 : 1);
    }

    /** {@code hack/released freeze} runs this. */
    @Test
    @Tag("manual")
    void theFormatsOfTheLastReleaseAreListed() throws IOException {
        Released last = Released.last();
        Path sources = last.make("sources");
        List<String> lines = unreleased(sources).stream()
                .map(format -> last.name() + " " + format)
                .toList();

        Files.write(RELEASED, lines, StandardOpenOption.APPEND);

        assertThat(unreleased(sources)).isEmpty();
    }

    private static Set<String> unreleased(Path tree) throws IOException {
        Set<String> formats = Formats.of(tree);
        Files.readAllLines(RELEASED).forEach(line -> formats.remove(line.split(" ", 2)[1]));
        return formats;
    }
}
