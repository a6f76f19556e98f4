package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.process.ReleasedVersion;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.EntryKinds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The released version's own classes apply the same log beside the present ones: whatever stands in entries of the first kinds must come to the same state, byte by
 * byte, because voters of both versions hold one. A failure here means that a change needs a higher kind ({@link EntryKinds}).
 */
class FrozenKindsIT {
    private static final int SEEDS = Integer.getInteger("ringrift.frozen.seeds", 50);

    private static URLClassLoader released;

    @BeforeAll
    static void load() throws IOException {
        released = new URLClassLoader(
                new URL[] {ReleasedVersion.agentJar().toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    @AfterAll
    static void close() throws IOException {
        released.close();
    }

    @Test
    void theSameLogMakesTheSameState() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            Released before = new Released();
            ReplicatedState now = new ReplicatedState();
            for (byte[] entry : ReplicatedStateProperties.entries(new Random(seed))) {
                // A leader of that version writes new commands too, where somebody hands it one, into entries of its
                // own kind.
                entry[0] = (byte) Math.min(entry[0], EntryKinds.FIRST);
                List<byte[]> told = before.apply(entry);
                List<byte[]> tells = now.apply(entry).results();
                assertThat(tells).as("seed %d", seed).hasSameSizeAs(told);
                for (int i = 0; i < told.size(); i++) {
                    if (!Answer.isUnreadable(told.get(i))) {
                        assertThat(tells.get(i)).as("seed %d", seed).isEqualTo(told.get(i));
                    }
                }
            }
            byte[] snapshot = before.snapshot();
            assertThat(Replica.snapshot(now)).as("seed %d", seed).isEqualTo(snapshot);
            assertThat(Replica.snapshot(Replica.restored(snapshot)))
                    .as("seed %d, a snapshot of that version", seed)
                    .isEqualTo(snapshot);
        }
    }

    /** What that version makes of the log; its classes have the same names and are others. */
    private static final class Released {
        private final Class<?> type;
        private final Object state;

        Released() throws ReflectiveOperationException {
            type = released.loadClass(ReplicatedState.class.getName());
            state = type.getConstructor().newInstance();
        }

        List<byte[]> apply(byte[] entry) throws ReflectiveOperationException {
            Object applied = type.getMethod("apply", byte[].class).invoke(state, (Object) entry);
            @SuppressWarnings("unchecked")
            List<byte[]> results =
                    (List<byte[]>) applied.getClass().getMethod("results").invoke(applied);
            return results;
        }

        byte[] snapshot() throws ReflectiveOperationException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            Class<?> sink = released.loadClass("io.ringrift.agent.state.Sink");
            Object writer = Proxy.newProxyInstance(released, new Class<?>[] {sink}, (proxy, method, arguments) -> {
                bytes.write((byte[]) arguments[0], (int) arguments[1], (int) arguments[2]);
                return null;
            });
            type.getMethod("writeSnapshot", sink).invoke(state, writer);
            return bytes.toByteArray();
        }
    }
}
