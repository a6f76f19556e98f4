package io.ringrift.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Command;
import io.ringrift.e2e.Tools;
import io.ringrift.e2e.scripts.ReleaseServer.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code hack/download} against a local server. */
class DownloadTest {
    @TempDir
    private Path home;

    @AutoClose
    private ReleaseServer releases;

    @BeforeEach
    void publish() throws IOException {
        releases = new ReleaseServer(home);
        releases.publish("#!/bin/sh\necho runs\n");
    }

    @ParameterizedTest
    @CsvSource({
        "Linux, x86_64, x64_linux, linux-x64, linux/amd64",
        "Linux, aarch64, aarch64_linux, linux-arm64, linux/arm64",
        "Darwin, x86_64, x64_mac, darwin-x64, darwin/amd64",
        "Darwin, arm64, aarch64_mac, darwin-arm64, darwin/arm64"
    })
    void getsTheReleaseForThisMachine(String system, String cpu, String jdk, String node, String kubectl)
            throws IOException {
        Files.writeString(
                home.resolve("machine"),
                "uname() { if [ $1 = -s ]; then echo %s; else echo %s; fi; }".formatted(system, cpu));

        String path = download("jdk", "node", "kubectl").ok().strip();

        assertThat(Command.run("env", "PATH=" + path, "/bin/sh", "-c", "javac; node; kubectl")
                        .ok()
                        .lines())
                .containsExactly("runs", "runs", "runs");
        assertThat(String.join(" ", releases.downloads())).contains(jdk, node, kubectl);
    }

    @ParameterizedTest
    @CsvSource({"WRONG_CHECKSUM, makers published 0000", "NO_CHECKSUM, has no checksum", "CUT_OFF, Check the network"})
    void keepsNothingOfABadDownloadAndSucceedsLater(Fault fault, String reason) {
        releases.setFault(fault);

        Command.Result result = download("helm", "kind");

        assertThat(result.exit()).isOne();
        assertThat(result.err()).contains(reason).containsPattern("downloaded: helm \\S+, kind ");
        assertThat(home.resolve("a cache/tools")).isDirectoryNotContaining(Files::isDirectory);

        releases.setFault(Fault.NONE);
        download("helm", "kind").ok();
    }

    private Command.Result download(String... tools) {
        Stream<String> command = Stream.of(
                "env",
                "-i",
                "HOME=" + home,
                "PATH=" + System.getenv("PATH"),
                "BASH_ENV=" + home.resolve("machine"),
                "RINGRIFT_CACHE=" + home.resolve("a cache"),
                "RINGRIFT_DOWNLOAD_MIRROR=" + releases.url(),
                System.getProperty("ringrift.bash", "bash"),
                Tools.project("hack/download").toString());
        return Command.run(Stream.concat(command, Stream.of(tools)).toArray(String[]::new));
    }
}
