package io.ringrift.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Tools;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;

/** Runs a page's {@code sh} blocks in one shell, and compares what they print with its {@code text} blocks. */
public final class Tutorial {
    private static final Pattern STEP =
            Pattern.compile("(?s)(```sh\n(.*?)```\n)(```text\n(.*?)```\n|<!-- output -->\n)?");
    private static final int TIMEOUT_MINUTES = 20;

    /** Commands, and their output if the page shows it. */
    record Step(String commands, Optional<String> output) {}

    private Tutorial() {}

    /** The caller provides the cluster and the operator, so the steps that run {@code make demo} are left out. */
    static List<Step> steps(String page) {
        return STEP.matcher(page)
                .results()
                .map(step -> new Step(step.group(2), Optional.ofNullable(step.group(4))))
                .filter(step -> isRun(step.commands()))
                .toList();
    }

    /** Returns all output. With {@code -Dringrift.docs.update=true}, the page gets the output of this run. */
    public static String follow(String file, Path kubeconfig, Path scratch) throws IOException, InterruptedException {
        String page = Files.readString(Tools.project(file));
        List<Step> steps = steps(page);
        List<String> printed = run(steps, kubeconfig, scratch);
        if (Boolean.getBoolean("ringrift.docs.update")) {
            Files.writeString(Tools.project(file), withOutput(page, printed));
        } else {
            compare(steps, printed);
        }
        return String.join("", printed);
    }

    /** Runs commands as a reader of the manual would, and returns their output. */
    public static String run(String commands, Path kubeconfig, Path scratch) throws IOException, InterruptedException {
        return run(List.of(new Step(commands, Optional.empty())), kubeconfig, scratch)
                .getFirst();
    }

    private static void compare(List<Step> steps, List<String> printed) {
        SoftAssertions softly = new SoftAssertions();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            softly.assertThat(shape(printed.get(i)))
                    .as("output of %s", step.commands())
                    .containsAll(shape(step.output().orElse("")));
        }
        softly.assertAll();
    }

    /** The lines without what differs between runs: numbers, times, pool pods' names and the widths of columns. */
    static List<String> shape(String output) {
        return output.lines()
                .map(line -> line.replaceAll("gpu-\\w+", "gpu-#")
                        .replaceAll("\\d[\\d.:hms]*", "#")
                        .replaceAll("\\s+", " ")
                        .strip())
                .toList();
    }

    static List<String> run(List<Step> steps, Path kubeconfig, Path scratch) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder("set -eo pipefail\n");
        for (int i = 0; i < steps.size(); i++) {
            script.append(
                    "{\n%s} >'%s' 2>&1 </dev/null\n".formatted(steps.get(i).commands(), output(scratch, i)));
        }
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script.toString())
                .directory(Tools.project("").toFile())
                .redirectErrorStream(true)
                .redirectOutput(scratch.resolve("shell.out").toFile());
        builder.environment().put("KUBECONFIG", kubeconfig.toString());
        builder.environment().put("PATH", path());
        Process shell = builder.start();
        if (!shell.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly().waitFor();
        }

        List<String> printed = new ArrayList<>();
        StringBuilder transcript = new StringBuilder(Files.readString(scratch.resolve("shell.out")));
        for (int i = 0; i < steps.size() && Files.exists(output(scratch, i)); i++) {
            printed.add(Files.readString(output(scratch, i)));
            transcript.append("$ ").append(steps.get(i).commands()).append(printed.get(i));
        }
        assertThat(shell.exitValue())
                .as("the last step failed or timed out:%n%s", transcript)
                .isZero();
        return printed;
    }

    /** Fills each {@code text} block, and each {@code output} comment that stands in for one. */
    static String withOutput(String page, List<String> printed) {
        Iterator<String> outputs = printed.iterator();
        return STEP.matcher(page).replaceAll(step -> {
            String output = isRun(step.group(2)) ? outputs.next() : "";
            String block = step.group(3) == null ? "" : "```text\n" + output + "```\n";
            return Matcher.quoteReplacement(step.group(1) + block);
        });
    }

    private static boolean isRun(String commands) {
        return !commands.startsWith("make demo");
    }

    private static Path output(Path scratch, int step) {
        return scratch.resolve(step + ".out");
    }

    /** As {@code make demo} advises: its kubectl and the plugin come first. */
    private static String path() {
        return String.join(
                File.pathSeparator,
                Tools.kubeHome().resolve("bin").toString(),
                Tools.project("target").toString(),
                System.getenv("PATH"));
    }
}
