package io.ringrift.agent.output.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.output.AttemptKey;
import io.ringrift.agent.output.ItemKey;
import io.ringrift.agent.output.Span;
import io.ringrift.agent.output.Transcript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFilesTest {
    private static final AttemptKey KEY = new AttemptKey(new ItemKey("../a", 5), 1);

    @TempDir
    private Path directory;

    private static Transcript text(long offset, String text) {
        return new Transcript(List.of(new Span(offset, text.getBytes(UTF_8))), false);
    }

    private static List<String> read(OutputFiles files, AttemptKey key) throws IOException {
        return files.read(key, 0).content().spans().stream()
                .map(span -> span.offset() + ":" + new String(span.bytes(), UTF_8))
                .toList();
    }

    private Path onlyFile() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> files = all.toList();
            assertThat(files).hasSize(1);
            return files.getFirst();
        }
    }

    @Test
    void aFileStaysSmallHoweverMuchIsAppended() throws IOException {
        OutputFiles files = new OutputFiles(directory);
        for (int i = 0; i < 100; i++) {
            files.append(KEY, text(i * 50_000L, "x".repeat(50_000)), 0);
            assertThat(Files.size(onlyFile())).isLessThan(files.bytes());
            assertThat(files.bytes()).isLessThan(400 << 10);
        }

        assertThat(files.read(KEY, 0).content().spans()).extracting(Span::end).containsExactly(16_384L, 5_000_000L);
        files.remove(KEY);
        assertThat(files.bytes()).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void afterACrashATornRecordIsAGapAndLaterOutputIsKept() throws IOException {
        OutputFiles before = new OutputFiles(directory);
        before.append(KEY, text(0, "one "), 0);
        before.append(KEY, text(4, "two "), 0);
        byte[] whole = Files.readAllBytes(onlyFile());
        Files.write(onlyFile(), Arrays.copyOf(whole, whole.length - 2));
        Files.write(directory.resolve("77"), new byte[100]);

        OutputFiles after = new OutputFiles(directory);
        after.append(KEY, text(8, "three"), 0);

        assertThat(read(after, KEY)).containsExactly("0:one ", "8:three");
        assertThat(onlyFile()).exists();
    }

    @Test
    void attemptsAndItemsWithTheSameIdAreKeptApart() throws IOException {
        OutputFiles files = new OutputFiles(directory);
        AttemptKey second = new AttemptKey(KEY.item(), 2);
        AttemptKey reused = new AttemptKey(new ItemKey("../a", 6), 1);
        files.append(KEY, text(0, "first"), 0);
        files.append(second, text(0, "second"), 0);

        assertThat(read(files, second)).containsExactly("0:second");
        assertThat(files.read(KEY, 0).attempts()).containsExactly(1, 2);
        assertThat(files.read(reused, 0).attempts()).isEmpty();
    }

    @Test
    void anAttemptThatRunsAgainAfterARestoreReplacesItsOutput() throws IOException {
        OutputFiles files = new OutputFiles(directory);
        files.append(KEY, text(0, "before the restore"), 0);
        files.append(KEY, text(0, "before"), 1_000);
        assertThat(read(files, KEY)).containsExactly("0:before the restore");

        files.append(KEY, text(0, "after"), 600_000);

        assertThat(read(files, KEY)).containsExactly("0:after");
    }

    @Test
    void aFileOfTheFirstVersionOpens() throws IOException {
        Files.write(
                directory.resolve("0"),
                HexFormat.of().parseHex("00000008a5a4d46b01042e2e2f61050100000006226cf0fb010002686900"));

        assertThat(read(new OutputFiles(directory), KEY)).containsExactly("0:hi");
    }
}
