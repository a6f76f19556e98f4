package io.ringrift.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"docs/start/adopt.md, samples/adopt/scheduler.py", "docs/start/tutorial.md, samples/leader.yaml"})
    void aPageQuotesTheCodeThatItRuns(String page, String sample) {
        List<String> quoted = Markdown.read(Tools.project(page)).blocks("python");

        assertThat(Tools.project(sample)).content().containsIgnoringWhitespaces(quoted.toArray(String[]::new));
    }

    private List<String> run(String page) throws IOException, InterruptedException {
        return Tutorial.run(Tutorial.steps(page), scratch.resolve("kubeconfig"), scratch);
    }
}
