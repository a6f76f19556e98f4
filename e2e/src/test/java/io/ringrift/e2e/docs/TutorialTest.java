package io.ringrift.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runner of the tutorial notices a failure, so that a passing {@code TutorialIT} means something. */
class TutorialTest {
    @TempDir
    Path scratch;

    @Test
    void stepsShareOneShell() throws IOException, InterruptedException {
        assertThat(run("```sh\nmake demo\n```\n```sh\nname=first\n```\n```sh\necho $name\n```\n"))
                .containsExactly("", "first\n");
    }

    @Test
    void theFirstFailingCommandEndsTheRun() {
        assertThatThrownBy(() -> run("```sh\necho before\nfalse\ntrue\n```\n```sh\necho after\n```\n"))
                .hasMessageContaining("before")
                .hasMessageNotContaining("after");
    }

    @Test
    void outputMayDifferInNumbersButNotInWords() {
        assertThat(Tutorial.shape("first  running  worker-1  5s"))
                .isEqualTo(Tutorial.shape("first running worker-2 2m10s"))
                .isNotEqualTo(Tutorial.shape("first pending worker-1 5s"));
    }

    @Test
    void recordsOutputOnlyIfThePageAsksForIt() {
        String page = "```sh\nmake demo\n```\n```sh\na\n```\n```sh\nb\n```\n%s```sh\nc\n```\n```text\n%s\n```\n";

        assertThat(Tutorial.withOutput(page.formatted("<!-- output -->\n", "old"), List.of("1\n", "$2\n", "3\n")))
                .isEqualTo(page.formatted("```text\n$2\n```\n", "3"));
    }

    @Test
    void theAdoptionPageQuotesTheCodeThatItRuns() throws IOException {
        List<String> quoted = Pattern.compile("(?s)```python\n(.*?)```")
                .matcher(Files.readString(Tools.project("docs/start/adopt.md")))
                .results()
                .map(block -> block.group(1))
                .toList();

        assertThat(Tools.project("samples/adopt/scheduler.py")).content().contains(quoted);
    }

    private List<String> run(String page) throws IOException, InterruptedException {
        return Tutorial.run(Tutorial.steps(page), scratch.resolve("kubeconfig"), scratch);
    }
}
