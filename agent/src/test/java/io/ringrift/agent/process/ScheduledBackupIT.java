package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.LoopbackRange;
import io.ringrift.agent.ratis.SmallDisk;
import io.ringrift.agent.security.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The program of the backup and restore Jobs against a real agent. */
@ExtendWith(LoopbackRange.class)
class ScheduledBackupIT {
    /** Agents speak TLS at every address but 127.0.0.1. */
    private static final String ADDRESS = "127.0.0.2";

    private static final String HOST = "demo-leader";

    @TempDir
    private Path root;

    @Test
    void aLostStateTakesNoRequestUntilTheNewestSoundBackupIsBack() throws Exception {
        try (BackupJobs jobs = new BackupJobs(root, Map.of())) {
            jobs.start();
            assertThat(jobs.run(0, "restore")).contains("started empty");
            assertThat(jobs.run(0, "save")).contains("nothing was saved");
            long version = 0;
            for (int value = 1; value <= 2; value++) {
                version = jobs.send("PUT", "/kv/a", "{\"value\": " + value + "}")
                        .expect(200)
                        .getLong("version");
                assertThat(jobs.run(0, "save")).contains("Saved demo/");
            }
            Path newest = backups(jobs).getLast();
            byte[] whole = Files.readAllBytes(newest);
            Files.write(newest, Arrays.copyOf(whole, whole.length - 3));

            jobs.loseDisk();
            assertThat(jobs.send("PUT", "/kv/b", "{\"value\": 1}").expect(503).getString("error"))
                    .contains("waits until a backup is restored");
            jobs.send("GET", "/kv/a", "").expect(503);
            jobs.send("GET", "/work/stats?by=type", "").expect(503);
            jobs.send("GET", "/members/work", "").expect(200);
            assertThat(jobs.run(0, "restore")).contains("Restored demo/", "Skipped as damaged", name(newest));

            assertThat(jobs.send("GET", "/kv/a", "").expect(200).getInteger("value"))
                    .isEqualTo(1);
            assertThat(jobs.send("PUT", "/kv/b", "{\"value\": 1}").expect(200).getLong("version"))
                    .isGreaterThan(version);
            jobs.send("POST", "/raft/restore?if_empty=true", "a backup").expect(409);
            jobs.run(0, "save", "--keep=1");
            assertThat(backups(jobs)).as("the restored series goes on").hasSize(1);
        }
    }

    @Test
    void aStoreThatCannotBeReadIsNotAnEmptyOne() throws Exception {
        Path tls = root.resolve("tls");
        new Certificates().authority("ca").issue("ca", HOST, "EC", tls);
        Map<String, String> secure = Map.of(
                "RINGRIFT_TLS_DIR",
                tls.toString(),
                "RINGRIFT_BIND_ADDR",
                "0.0.0.0",
                "RINGRIFT_ADVERTISE_HOST",
                ADDRESS);
        try (BackupJobs jobs = new BackupJobs(root, secure)) {
            jobs.resolve(HOST, ADDRESS);
            jobs.start();
            assertThat(jobs.run(1, "restore", "--directory=" + root.resolve("no-volume/demo")))
                    .contains("NoSuchFileException");
            Path series = Files.createDirectories(jobs.volume().resolve("demo/1-0a"));
            Files.writeString(series.resolve("20260102T030405.000Z.gz"), "garbage");
            assertThat(jobs.run(1, "restore")).contains("none of these files is a valid backup");
            assertThat(jobs.run(1, "save")).contains("waits for its restore");
            jobs.send("PUT", "/kv/a", "{\"value\": 1}").expect(503);

            Files.delete(series.resolve("20260102T030405.000Z.gz"));
            String url = "--url=https://" + HOST + ":" + jobs.agent().port();
            assertThat(jobs.run(1, "restore", url))
                    .contains("SSLHandshakeException", " does not answer (", " [code=unreachable]");
            assertThat(jobs.run(0, "restore", url, "--ca-file=" + tls.resolve("ca.crt")))
                    .contains("started empty");
        }
    }

    @Test
    @Tag("root")
    void aFullClaimIsReportedAndLosesNoOlderBackup() throws Exception {
        try (BackupJobs jobs = new BackupJobs(root, Map.of());
                SmallDisk claim = SmallDisk.mount(jobs.volume(), 1)) {
            jobs.start();
            jobs.run(0, "restore");
            jobs.send("PUT", "/kv/a", "{\"value\": 1}").expect(200);
            jobs.run(0, "save", "--keep=1");
            Path other = claim.fill(0);
            List<Path> before = backups(jobs);

            Path report = root.resolve("termination-log");
            jobs.run(1, "save", "--keep=1", "--report=" + report);
            assertThat(report).content().contains("No space left on device", "The older backups are kept");
            assertThat(backups(jobs)).isEqualTo(before);

            jobs.loseDisk();
            assertThat(jobs.run(0, "restore")).contains("Restored demo/");
            Files.delete(other);
            assertThat(jobs.run(0, "save", "--keep=1")).contains("Saved demo/");
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    private static List<Path> backups(BackupJobs jobs) throws IOException {
        try (var files = Files.walk(jobs.volume())) {
            return files.filter(Files::isRegularFile)
                    .sorted(Comparator.comparing(Path::getFileName))
                    .toList();
        }
    }
}
