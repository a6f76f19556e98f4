package io.ringrift.agent.state.codec;

import java.io.IOException;

/**
 * How the value of a tagged field is stored, in the wire format of Protocol Buffers.
 *
 * <p>The format is written through {@link Encoder} and read through {@link Decoder}, not by Protocol Buffers' own
 * library, because a restore checks and rewrites rows while they stream by ({@link CopyingDecoder}).
 */
public interface FieldType<V> {
    int VARINT = 0;
    int FIXED_64 = 1;
    int LENGTH = 2;
    int GROUP = 3;
    int END_OF_GROUP = 4;
    int FIXED_32 = 5;

    int wireType();

    /** The value of a field that is left out. */
    V absent();

    boolean isAbsent(V value);

    /** Writes the field with its key, even if the value is that of an absent one. */
    void write(Encoder out, int number, V value) throws IOException;

    /**
     * Reads what follows the key.
     *
     * @param before what this returned for the field's previous element; null for the first
     */
    Object read(Decoder in, int number, Object before) throws IOException;

    /** Makes the value of what the last {@link #read} returned. */
    @SuppressWarnings("unchecked")
    default V finish(Object read) {
        return (V) read;
    }

    /** Whether a value can have fields that came with {@link Schema.Field#since(int)}. */
    default boolean hasLaterFields() {
        return false;
    }

    /** The entry kind that the newest field within this value needs; 0 if there is no such field. */
    default int kind(V value) {
        return 0;
    }

    /** The value without the fields that came after this entry kind. */
    default V reducedTo(int kind, V value) {
        return value;
    }

    static Encoder key(Encoder out, int number, int wireType) throws IOException {
        return out.number((long) number << 3 | wireType);
    }
}
