package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of samples/backups against SeaweedFS. hack/s3 installs both programs. */
@Tag("long")
class BackupUploadIT {
    private static final Pattern ARGS = Pattern.compile("args: \\[(.*)]");

    @TempDir
    private Path root;

    private final List<Integer> ports = FreePorts.take(8);
    private Path programs;

    @Test
    void aBackupComesBackFromTheBucketAfterTheClaimAndAllDisksAreLost() throws Exception {
        assumeTrue(Stream.of("micromamba", "mamba", "conda").anyMatch(BackupUploadIT::isInstalled), "needs conda");
        programs = Path.of(BackupJobs.output(new ProcessBuilder("../hack/s3"), 0)
                .lines()
                .toList()
                .getLast());
        Process server = startS3();
        try (BackupJobs jobs = new BackupJobs(root, Map.of())) {
            jobs.start();
            jobs.run(0, "restore");
            jobs.send("PUT", "/kv/a", "{\"value\": 7}").expect(200);
            jobs.run(0, "save");
            await().atMost(AgentCluster.PATIENCE).untilAsserted(() -> rclone("upload", jobs.volume()));

            Path newClaim = Files.createDirectory(root.resolve("new-claim"));
            rclone("upload", newClaim);
            rclone("download", newClaim);
            jobs.loseDisk();

            assertThat(jobs.run(0, "restore", "--directory=" + newClaim.resolve("demo")))
                    .contains("Restored demo/");
            assertThat(jobs.send("GET", "/kv/a", "").expect(200).getInteger("value"))
                    .isEqualTo(7);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private Process startS3() throws IOException {
        Path identities = Files.writeString(root.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "test", "secretKey": "test-secret"}]}]}
                """);
        List<String> line = new ArrayList<>(List.of(
                programs.resolve("weed").toString(),
                "server",
                "-ip=127.0.0.1",
                "-dir=" + Files.createDirectory(root.resolve("s3")),
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=8",
                "-volume.max=30",
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=" + identities));
        int next = 0;
        for (String part : List.of("s3", "master", "volume", "filer")) {
            line.add("-" + part + ".port=" + ports.get(next++));
            line.add("-" + part + ".port.grpc=" + ports.get(next++));
        }
        return new ProcessBuilder(line)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("weed.log").toFile())
                .start();
    }

    /** Runs the sample's arguments with the variables of the Secret that it describes. */
    private void rclone(String sample, Path claim) throws IOException, InterruptedException {
        Matcher args = ARGS.matcher(Files.readString(Path.of("../samples/backups", sample + ".yaml")));
        assertThat(args.find()).isTrue();
        List<String> line = new ArrayList<>(List.of(programs.resolve("rclone").toString()));
        for (String argument : args.group(1).replace("\"", "").split(", ", -1)) {
            line.add(argument.equals("/backups") ? claim.toString() : argument);
        }
        var program = new ProcessBuilder(line);
        program.environment().keySet().retainAll(List.of("PATH"));
        program.environment()
                .putAll(Map.of(
                        "RCLONE_CONFIG_STORE_TYPE", "s3",
                        "RCLONE_CONFIG_STORE_PROVIDER", "Other",
                        "RCLONE_CONFIG_STORE_ENDPOINT", "http://127.0.0.1:" + ports.getFirst(),
                        "RCLONE_CONFIG_STORE_ACCESS_KEY_ID", "test",
                        "RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY", "test-secret"));
        BackupJobs.output(program, 0);
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }
}
