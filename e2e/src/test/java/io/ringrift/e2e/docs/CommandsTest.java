package io.ringrift.e2e.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the manual or a message has a user set survives Flux, or the user is told. ChangesByHandIT shows that the flag works. */
class CommandsTest {
    private static final Path ROOT = Tools.project("");

    /** The README and docs/start are left out: they change only what they have just created with kubectl. */
    private static final Pattern READ_BY_USERS = Pattern.compile("docs/(?!start/|internals/).*|helm/.*|page/src/.*"
            + "|.*/src/main/.*|clients/python/src/.*|clients/kubectl/.*(?<!_test)\\.go");

    private static final Pattern WRITE =
            Pattern.compile("kubectl (?:-\\S+ \\S+ )*(patch|annotate|label|edit|set|scale) (?!and ).*");

    /** No manifest holds the operator's own objects, and a removal leaves no field. */
    private static final Pattern OUT_OF_REACH =
            Pattern.compile("^kubectl \\w+ (pod|pvc|configmap \\w+-runtime) |%s-\"");

    private record Command(String file, String text, boolean warnsOfManifests) {}

    @Test
    void everyWriteNamesAManagerThatFluxLeavesAlone() throws IOException {
        assertThat(commands())
                .anyMatch(command -> command.file().endsWith("ForeignWorkload.java"))
                // It has no such flag.
                .filteredOn(command -> !command.text().startsWith("kubectl scale"))
                .allSatisfy(command -> assertThat(command.text()).contains("--field-manager=on-call"));
    }

    @Test
    void everyPageThatChangesASpecOrSecretWarnsOfManifests() throws IOException {
        assertThat(commands())
                .filteredOn(command -> command.file().matches(".*\\.(md|txt)")
                        && command.text().matches(".*(\"spec\"|--replicas|patch secret).*")
                        && !command.text().contains("\"annotations\""))
                .isNotEmpty()
                .allMatch(Command::warnsOfManifests);
    }

    /** One link serves a whole page. Without it, the warning must follow the command. */
    private static boolean warnsOfManifests(String page, MatchResult command) {
        String following = page.substring(command.start(), Math.min(page.length(), command.end() + 800));
        return page.contains("changes-by-hand.md") || following.contains("manifest");
    }

    private static List<Command> commands() throws IOException {
        List<Command> commands = new ArrayList<>();
        for (Path file : LinksTest.sources(ROOT)) {
            String name = ROOT.relativize(file).toString();
            if (READ_BY_USERS.matcher(name).matches()) {
                // A message may be concatenated over several lines.
                String text = Files.readString(file, ISO_8859_1).replaceAll("\"?(\\n\\s*\\+ |\\+\\n\\s*)\"?", "");
                WRITE.matcher(text)
                        .results()
                        .filter(found -> !OUT_OF_REACH.matcher(found.group()).find())
                        .forEach(
                                found -> commands.add(new Command(name, found.group(), warnsOfManifests(text, found))));
            }
        }
        return commands;
    }
}
