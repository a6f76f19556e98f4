package io.ringrift.agent.cpu.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.cpu.Throttling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlGroupTest {
    private static final Throttling READING = new Throttling(Duration.ofMillis(5), Duration.ofMillis(100), 90, 80);

    @TempDir
    Path root;

    @Test
    void readsVersion2InAContainer() throws IOException {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/cpu.max", "5000 100000");
        write("sys/fs/cgroup/cpu.stat", "usage_usec 7\nnr_periods 90\nnr_throttled 80\nthrottled_usec 9");
        assertThat(read()).contains(READING);

        for (String none : new String[] {"max 100000", "", "0 0", "a b"}) {
            write("sys/fs/cgroup/cpu.max", none);
            assertThat(read()).isEmpty();
        }
    }

    @Test
    void readsVersion1InAContainerAndOnAHost() throws IOException {
        write("proc/self/cgroup", "3:cpuset:/other\n2:cpu,cpuacct:/pods/a\n0::/pods/a");
        version1("sys/fs/cgroup/cpu,cpuacct/", "5000");
        assertThat(read()).contains(READING);

        version1("sys/fs/cgroup/cpu,cpuacct/pods/a/", "-1");
        assertThat(read()).isEmpty();
    }

    @Test
    void otherSystemsHaveNone() {
        assertThat(ControlGroup.find(root)).isEmpty();
    }

    private void version1(String directory, String quota) throws IOException {
        write(directory + "cpu.cfs_quota_us", quota);
        write(directory + "cpu.cfs_period_us", "100000");
        write(directory + "cpu.stat", "nr_periods 90\nnr_throttled 80\nthrottled_time 9");
    }

    private Optional<Throttling> read() {
        return ControlGroup.find(root).orElseThrow().read();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }
}
