package io.ringrift.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings({"JdkObsolete", "ByteBufferBackingArray"}) // These only have to use up memory.
class OutOfMemoryExitTest {
    @ParameterizedTest
    @ValueSource(strings = {"swallowed", "logged", "uncaught"})
    void theProcessEndsWithoutAFlagOfTheJvm(String how) throws Exception {
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx16m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Leak.class.getName(),
                        how)
                .redirectErrorStream(true)
                .start();
        String said = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(java.waitFor()).as(said).isEqualTo(3);
        assertThat(said).contains("OutOfMemoryError", "-Xmx");
    }

    static final class Leak {
        private static final List<byte[]> KEPT = new LinkedList<>();

        private Leak() {}

        public static void main(String[] arguments) throws InterruptedException {
            OutOfMemoryExit.install();
            switch (arguments[0]) {
                case "swallowed" -> fillHeap();
                case "logged" -> {
                    LogRecord record = new LogRecord(Level.WARNING, "A task failed");
                    record.setThrown(CompletableFuture.runAsync(Leak::takeDirectMemory)
                            .handle((done, failure) -> failure)
                            .join());
                    new StreamHandler(System.out, new SimpleFormatter()).publish(record);
                }
                default -> new Thread(Leak::takeDirectMemory).start();
            }
            Thread.sleep(20_000);
        }

        private static void takeDirectMemory() {
            KEPT.add(ByteBuffer.allocateDirect(64 << 20).array());
        }

        private static void fillHeap() {
            try {
                while (true) {
                    KEPT.add(new byte[100_000]);
                }
            } catch (OutOfMemoryError swallowed) {
                // This is what a library does that goes on after every error.
            }
        }
    }
}
