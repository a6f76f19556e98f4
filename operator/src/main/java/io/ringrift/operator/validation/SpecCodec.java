package io.ringrift.operator.validation;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.operator.api.RingRiftClusterSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Compresses a spec for the status, because etcd's size limit applies to both together. */
final class SpecCodec {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_COMPRESSED_BYTES = 128 * 1024;
    /** The API server accepts no larger request. */
    private static final int MAX_JSON_BYTES = 3 * 1024 * 1024;

    private SpecCodec() {}

    /** Returns nothing if the spec is too large. */
    static Optional<String> encode(RingRiftClusterSpec spec) {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            gzip.write(JSON.writeValueAsBytes(spec));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.of(bytes.toByteArray())
                .filter(data -> data.length <= MAX_COMPRESSED_BYTES)
                .map(Base64.getEncoder()::encodeToString);
    }

    /** Returns nothing if the text is damaged. */
    static Optional<RingRiftClusterSpec> decode(String text) {
        try (var gzip =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            return Optional.ofNullable(JSON.readValue(gzip.readNBytes(MAX_JSON_BYTES), RingRiftClusterSpec.class));
        } catch (IOException | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }
}
