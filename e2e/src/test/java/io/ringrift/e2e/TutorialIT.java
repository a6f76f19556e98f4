package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringrift.e2e.docs.Tutorial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial works as written, and what it says about its leader and its two jobs is true. */
@Tag("long")
@OnKubernetes
@Order(4)
class TutorialIT {
    private static final Pattern LEADING = Pattern.compile("(?<pod>\\S+) has led since (?<since>\\S+),");

    @AfterAll
    static void remove(Kubernetes kubernetes) {
        kubernetes.kubectl("delete", "rrp", "gpu", "--ignore-not-found");
        kubernetes.kubectl("delete", "rrc", "demo", "hello", "worker", "--ignore-not-found");
    }

    @Test
    void worksAsWritten(Kubernetes kubernetes, Release release, @TempDir Path scratch)
            throws IOException, InterruptedException {
        // This is what make demo leaves behind.
        String sample = Tools.project("samples/demo.yaml").toString();
        kubernetes.kubectl("apply", "-f", sample).ok();
        kubernetes
                .kubectl("wait", "--for=condition=Ready", "rrc/demo", "--timeout=2m")
                .ok();

        String output = Tutorial.follow("docs/start/tutorial.md", kubernetes.kubeconfig(), scratch);

        List<MatchResult> leaders = LEADING.matcher(output).results().toList();
        assertThat(leaders).hasSize(4);
        assertThat(leaders.get(1).group("since"))
                .as("the crash restarts the function")
                .isNotEqualTo(leaders.get(0).group("since"));
        assertThat(leaders.get(2).group())
                .as("the roll-out does not")
                .isEqualTo(leaders.get(1).group());
        assertThat(leaders.get(3).group("pod"))
                .as("the deletion moves it")
                .isNotEqualTo(leaders.get(2).group("pod"));

        JsonNode interrupted = kubernetes.forwarded("default", "worker-0", 8770, "/work/first");
        assertThat(interrupted.path("status").asText()).isEqualTo("completed");
        assertThat(interrupted.path("attempts").asInt()).isOne();
        assertThat(interrupted.path("interruptions").asInt()).isPositive();

        JsonNode deployedUnder = kubernetes.forwarded("default", "worker-0", 8770, "/work/second");
        assertThat(deployedUnder.path("status").asText()).isEqualTo("completed");
        assertThat(deployedUnder.path("attempt").asInt()).isOne();
        assertThat(kubernetes
                        .kubectl("get", "pods", "-l", "version=2", "-o", "name")
                        .ok())
                .hasLineCount(3);
    }
}
