package io.ringrift.e2e.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Released;
import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Users can tell by the version number which formats an agent reads. */
class FormatsTest {
    @Test
    void theVersionRisesIfAFormatVersionWasAddedAfterTheLastRelease() throws IOException {
        Released last = Released.last();
        Set<String> added = Formats.of(Tools.project("."));
        added.removeAll(last.lines("formats"));

        assertThat(Version.parse(Tools.version()).compareTo(Version.parse(last.version())))
                .as(
                        "%s came after release %s, so raise the version in pom.xml above %s; VersionsTest names the"
                                + " other places",
                        added, last.name(), last.version())
                .isGreaterThanOrEqualTo(added.isEmpty() ? 0 : 1);
    }
}
