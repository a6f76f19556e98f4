package io.ringrift.agent.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Map;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

class StoredEntriesTest {
    private final StoredEntries stored = new StoredEntries();

    @Test
    void entriesBehindAnInstalledSnapshotAreStillOnTheDisk() {
        stored.snapshotInstalled(log(10, 40));

        assertThat(stored.index(log(10, 41))).isEqualTo(40);
        assertThat(stored.index(log(12, 13)))
                .as("once the log was cut and written to")
                .isEqualTo(12);
    }

    @Test
    void aSnapshotThatReachesFurtherThanTheLogCountsWhole() {
        stored.snapshotInstalled(log(10, 3));

        assertThat(stored.index(log(10, 11))).isEqualTo(10);
    }

    private static RaftLog log(long flushed, long last) {
        Map<String, Long> indexes = Map.of("getFlushIndex", flushed, "getNextIndex", last + 1);
        return (RaftLog) Proxy.newProxyInstance(
                RaftLog.class.getClassLoader(),
                new Class<?>[] {RaftLog.class},
                (proxy, method, arguments) -> indexes.get(method.getName()));
    }
}
