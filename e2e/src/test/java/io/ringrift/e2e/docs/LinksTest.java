package io.ringrift.e2e.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every link of the manual leads somewhere, and so does every link to it in the sources. */
class LinksTest {
    private static final Path ROOT = Tools.project("");
    private static final Set<String> NOT_SOURCES = Set.of("target", "dist", "build", "node_modules", "__pycache__");
    private static final Pattern PAGE_PATH = Pattern.compile("(?<![\\w.-])docs/[a-z0-9/-]+\\.md(#[a-z0-9_-]+)?");

    @Test
    void linksInPagesLeadToFilesAndHeadings() throws IOException {
        List<Path> pages = sources(ROOT).stream().filter(LinksTest::isPage).toList();

        assertThat(pages).contains(ROOT.resolve("README.md"), ROOT.resolve("docs/on-call.md"));
        assertThat(pages.stream().flatMap(LinksTest::brokenLinks)).isEmpty();
    }

    @Test
    void pagesNamedInCodeAndMessagesExist() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : sources(ROOT)) {
            PAGE_PATH
                    .matcher(Files.readString(file, ISO_8859_1))
                    .results()
                    .filter(path -> !resolves(ROOT.resolve("README.md"), path.group()))
                    .forEach(path -> broken.add(file + ": " + path.group()));
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void findsMissingFilesAndHeadingsButNotLinksInCode(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(directory.resolve("page.md"), """
                # Raft's `log`
                # Raft's `log`
                [a](#rafts-log) [b](page.md#rafts-log-1) [c](https://example.com) `[d](code.md)`
                [e](gone.md) [f](#comment)
                ```sh
                # comment
                ```
                """);

        assertThat(brokenLinks(page)).containsExactly(page + ": gone.md", page + ": #comment");
    }

    private static Stream<String> brokenLinks(Path page) {
        return Markdown.read(page).localLinks().stream()
                .filter(link -> !resolves(page, link))
                .map(link -> page + ": " + link);
    }

    private static boolean resolves(Path from, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
        if (!Files.exists(target)) {
            return false;
        }
        return parts.length == 1
                || (isPage(target) && Markdown.read(target).anchors().contains(parts[1]));
    }

    private static boolean isPage(Path file) {
        return file.toString().endsWith(".md");
    }

    static List<Path> sources(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (NOT_SOURCES.contains(name) || (name.startsWith(".") && !name.equals(".github"))) {
                    continue;
                }
                files.addAll(Files.isDirectory(entry) ? sources(entry) : List.of(entry));
            }
        }
        return files;
    }
}
