package io.ringrift.agent.state.codec;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Stores a record as tagged, optional fields. It names one field for each component, in the record's order. A field's
 * number is never changed or used again. A reader skips the numbers that it does not know, unless it is
 * {@link Decoder#refusingUnknownFields}.
 *
 * <p>A message is a group of Protocol Buffers ("delimited" encoding), so nothing has to be measured before it is
 * written.
 */
public final class Schema<T> implements FieldType<T> {
    private static final int MAX_NUMBER = 1_000;
    private static final int MAX_SKIPPED_DEPTH = 16;

    private final Constructor<T> constructor;
    private final List<Field<T, ?>> fields;
    private final List<Field<T, ?>> laterFields;

    /** For each number, the field's position; -1 if it is unknown. */
    private final int[] positions;

    private final T blank;

    /** @param since the entry kind that came with this field; 0 if it is as old as its message */
    public record Field<T, V>(int number, FieldType<V> type, Function<T, V> getter, int since) {
        /** Whatever has a value in this field is written only when every voter reads this kind. */
        public Field<T, V> since(int kind) {
            return new Field<>(number, type, getter, kind);
        }

        private void write(Encoder out, T message) throws IOException {
            V value = getter.apply(message);
            if (!type.isAbsent(value)) {
                type.write(out, number, value);
            }
        }

        private int kind(T message) {
            V value = getter.apply(message);
            return type.isAbsent(value) ? 0 : Math.max(since, type.kind(value));
        }

        private V reducedTo(int kind, T message) {
            return since > kind ? type.absent() : type.reducedTo(kind, getter.apply(message));
        }
    }

    private Schema(Constructor<T> constructor, List<Field<T, ?>> fields, T blank) {
        this.constructor = constructor;
        this.fields = fields;
        this.laterFields = fields.stream()
                .filter(field -> field.since() > 0 || field.type().hasLaterFields())
                .toList();
        this.positions = new int[fields.stream().mapToInt(Field::number).max().orElse(0) + 1];
        Arrays.fill(positions, -1);
        for (int position = 0; position < fields.size(); position++) {
            int number = fields.get(position).number();
            if (positions[number] >= 0) {
                throw new IllegalArgumentException(constructor.getName() + " has two fields of the number " + number);
            }
            positions[number] = position;
        }
        this.blank = blank == null ? create(field -> field.type().absent()) : blank;
    }

    public static <T, V> Field<T, V> field(int number, FieldType<V> type, Function<T, V> getter) {
        return new Field<>(number, type, getter, 0);
    }

    @SafeVarargs
    @SuppressWarnings({"unchecked", "varargs"})
    public static <T extends Record> Schema<T> of(Class<T> type, Field<T, ?>... fields) {
        Constructor<?> canonical = Arrays.stream(type.getConstructors())
                .max(Comparator.comparingInt(Constructor::getParameterCount))
                .filter(longest -> longest.getParameterCount() == fields.length)
                .orElseThrow(() -> new IllegalArgumentException(
                        "The schema of " + type.getName() + " needs one field for each of its components"));
        return new Schema<>((Constructor<T>) canonical, List.of(fields), null);
    }

    /** The same for a message that is left out of others if it is this very object, which many of them share. */
    public Schema<T> absentAs(T shared) {
        return new Schema<>(constructor, fields, shared);
    }

    /** Writes and reads the message as a whole row or request. */
    public RowCodec<T> codec() {
        return new RowCodec<>((out, value) -> write(out, 1, value), in -> {
            if (in.number() != (1 << 3 | GROUP)) {
                throw Decoder.malformed("a row that is no message");
            }
            return read(in, 1, null);
        });
    }

    List<Field<T, ?>> fields() {
        return fields;
    }

    Class<T> type() {
        return constructor.getDeclaringClass();
    }

    @Override
    public int wireType() {
        return GROUP;
    }

    @Override
    public T absent() {
        return blank;
    }

    @Override
    public boolean isAbsent(T value) {
        return value.equals(blank);
    }

    @Override
    public void write(Encoder out, int number, T value) throws IOException {
        FieldType.key(out, number, GROUP);
        for (Field<T, ?> field : fields) {
            field.write(out, value);
        }
        FieldType.key(out, number, END_OF_GROUP);
    }

    @Override
    public T read(Decoder in, int number, Object before) throws IOException {
        Object[] values = new Object[fields.size()];
        for (int key = key(in); key != (number << 3 | END_OF_GROUP); key = key(in)) {
            int position = key >> 3 < positions.length ? positions[key >> 3] : -1;
            if (position < 0) {
                in.unknownField(key >> 3);
                skip(in, key, 0);
            } else if ((key & 7) == fields.get(position).type().wireType()) {
                values[position] = fields.get(position).type().read(in, key >> 3, values[position]);
            } else {
                throw Decoder.malformed("field " + (key >> 3) + " of the wire type " + (key & 7));
            }
        }
        return create(field -> {
            Object read = values[positions[field.number()]];
            return read == null ? field.type().absent() : field.type().finish(read);
        });
    }

    @Override
    public boolean hasLaterFields() {
        return !laterFields.isEmpty();
    }

    @Override
    public int kind(T value) {
        int kind = 0;
        for (Field<T, ?> field : laterFields) {
            kind = Math.max(kind, field.kind(value));
        }
        return kind;
    }

    @Override
    public T reducedTo(int kind, T value) {
        return kind(value) <= kind ? value : create(field -> field.reducedTo(kind, value));
    }

    static int key(Decoder in) throws IOException {
        return in.number(MAX_NUMBER << 3 | 7);
    }

    private static void skip(Decoder in, int key, int depth) throws IOException {
        switch (key & 7) {
            case VARINT -> in.number();
            case LENGTH -> in.bytes();
            case FIXED_32 -> in.bytes(Integer.BYTES);
            case FIXED_64 -> in.bytes(Long.BYTES);
            case GROUP -> {
                if (depth == MAX_SKIPPED_DEPTH) {
                    throw Decoder.malformed("more than " + MAX_SKIPPED_DEPTH + " nested messages");
                }
                for (int inner = key(in); inner != key - GROUP + END_OF_GROUP; inner = key(in)) {
                    skip(in, inner, depth + 1);
                }
            }
            default -> throw Decoder.malformed("the wire type " + (key & 7));
        }
    }

    private T create(Function<Field<T, ?>, Object> valueOf) {
        Object[] values = new Object[fields.size()];
        for (int position = 0; position < values.length; position++) {
            values[position] = valueOf.apply(fields.get(position));
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException mismatch) {
            throw new IllegalStateException("The schema does not fit " + constructor.getName(), mismatch);
        }
    }
}
