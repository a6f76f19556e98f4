package io.ringrift.agent.state.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GzipWriterTest {
    private static final int TOTAL = 2 << 20;
    private final Random random = new Random(1);

    @Test
    void base64IsNotSearched() throws IOException {
        byte[] content = joined(TOTAL, _ -> base64(5_000));

        // Chance repetitions cost more bits than they save, so the size shows that there was no search.
        assertThat(packedBytes(content)).isLessThan(searchedBytes(content) * 99 / 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 5_000, 100_000, 500_000})
    void textBetweenBase64IsStillCompressed(int bytes) throws IOException {
        byte[] content = joined(TOTAL, number -> number % 2 == 0 ? base64(bytes) : text(bytes));

        assertThat(packedBytes(content)).isLessThan(searchedBytes(content) * 102 / 100);
    }

    @Test
    void base64ThatBeginsToRepeatIsSearchedAgain() throws IOException {
        byte[] same = base64(5_000);
        byte[] content = joined(8 * TOTAL, number -> number < 20 ? base64(5_000) : same);

        assertThat(packedBytes(content)).isLessThan(content.length / 4);
    }

    /** Also checks that any reader of gzip gets the content back. */
    private static int packedBytes(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        GzipWriter writer = new GzipWriter(packed);
        for (int at = 0; at < content.length; at += 99_999) {
            writer.write(content, at, Math.min(99_999, content.length - at));
        }
        writer.finish();
        try (var in = new GZIPInputStream(new ByteArrayInputStream(packed.toByteArray()))) {
            assertThat(in.readAllBytes()).isEqualTo(content);
        }
        return packed.size();
    }

    private static int searchedBytes(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        }) {
            out.write(content);
        }
        return packed.size();
    }

    private static byte[] joined(int bytes, IntFunction<byte[]> part) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int number = 0; all.size() < bytes; number++) {
            all.writeBytes(part.apply(number));
        }
        return all.toByteArray();
    }

    private byte[] base64(int bytes) {
        byte[] noise = new byte[bytes / 4 * 3];
        random.nextBytes(noise);
        return Base64.getEncoder().encode(noise);
    }

    private byte[] text(int bytes) {
        StringBuilder text = new StringBuilder();
        while (text.length() < bytes) {
            text.append("{\"status\": \"ok\", \"step\": ")
                    .append(random.nextInt(1_000))
                    .append("}, ");
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
