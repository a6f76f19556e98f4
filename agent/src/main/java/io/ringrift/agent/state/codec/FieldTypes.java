package io.ringrift.agent.state.codec;

import static io.ringrift.agent.state.codec.FieldType.LENGTH;
import static io.ringrift.agent.state.codec.FieldType.VARINT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** The types of tagged fields, other than {@link Schema}s. Numbers are never negative. */
public final class FieldTypes {
    public static final FieldType<String> TEXT = scalar(LENGTH, "", Encoder::text, Decoder::text);
    public static final FieldType<byte[]> BYTES = scalar(LENGTH, new byte[0], Encoder::bytes, Decoder::bytes);
    public static final FieldType<Long> NUMBER = scalar(VARINT, 0L, Encoder::number, Decoder::number);
    public static final FieldType<Integer> INTEGER = upTo(Integer.MAX_VALUE);
    public static final FieldType<Boolean> FLAG = scalar(VARINT, false, Encoder::flag, Decoder::flag);

    /** It is never left out, because a restore has to raise it: see {@link Decoder#counter}. */
    public static final FieldType<Long> COUNTER =
            new Scalar<>(VARINT, 0L, any -> false, Encoder::number, Decoder::counter);

    public static final FieldType<OptionalLong> OPTIONAL_NUMBER = scalar(
            VARINT,
            OptionalLong.empty(),
            (out, value) -> out.number(value.getAsLong()),
            in -> OptionalLong.of(in.number()));

    /** No list in a request, answer or row is longer, so a damaged one cannot fill the heap. */
    private static final int MAX_ELEMENTS = 10_000;

    private FieldTypes() {}

    public static FieldType<Integer> upTo(int max) {
        return scalar(VARINT, 0, (out, value) -> out.number(value), in -> in.number(max));
    }

    /** Stores the position among these constants, so new ones go to the end. */
    public static <E extends Enum<E>> FieldType<E> constant(E[] all) {
        List<E> list = List.of(all);
        return scalar(VARINT, all[0], (out, value) -> out.number(list.indexOf(value)), in -> in.constant(all));
    }

    public static <V> FieldType<Optional<V>> optional(FieldType<V> element) {
        return new Repeated<>(
                element,
                list -> list.stream().findFirst(),
                value -> value.stream().toList());
    }

    public static <V> FieldType<List<V>> list(FieldType<V> element) {
        return new Repeated<>(element, List::copyOf, value -> value);
    }

    /** Sorted, so that every voter goes through it in the same order. */
    public static FieldType<Set<String>> texts() {
        return new Repeated<String, Set<String>>(TEXT, TreeSet::new, value -> value);
    }

    private static <V> FieldType<V> scalar(int wireType, V absent, Encoder.Each<V> writer, Decoder.Each<V> reader) {
        return new Scalar<>(wireType, absent, value -> Objects.deepEquals(value, absent), writer, reader);
    }

    private record Scalar<V>(
            int wireType, V absent, Predicate<V> leftOut, Encoder.Each<V> writer, Decoder.Each<V> reader)
            implements FieldType<V> {
        @Override
        public boolean isAbsent(V value) {
            return leftOut.test(value);
        }

        @Override
        public void write(Encoder out, int number, V value) throws IOException {
            writer.write(FieldType.key(out, number, wireType), value);
        }

        @Override
        public Object read(Decoder in, int number, Object before) throws IOException {
            return reader.read(in);
        }
    }

    private record Repeated<V, C>(
            FieldType<V> element, Function<List<V>, C> collect, Function<C, Collection<V>> elements)
            implements FieldType<C> {
        @Override
        public int wireType() {
            return element.wireType();
        }

        @Override
        public C absent() {
            return collect.apply(List.of());
        }

        @Override
        public boolean isAbsent(C value) {
            return elements.apply(value).isEmpty();
        }

        @Override
        public void write(Encoder out, int number, C value) throws IOException {
            for (V each : elements.apply(value)) {
                element.write(out, number, each);
            }
        }

        @Override
        @SuppressWarnings("unchecked")
        public Object read(Decoder in, int number, Object before) throws IOException {
            List<V> all = before == null ? new ArrayList<>() : (List<V>) before;
            if (all.size() == MAX_ELEMENTS) {
                throw Decoder.malformed("a list of more than " + MAX_ELEMENTS + " elements");
            }
            all.add(element.finish(element.read(in, number, null)));
            return all;
        }

        @Override
        @SuppressWarnings("unchecked")
        public C finish(Object read) {
            return collect.apply((List<V>) read);
        }

        @Override
        public boolean hasLaterFields() {
            return element.hasLaterFields();
        }

        @Override
        public int kind(C value) {
            int kind = 0;
            for (V each : elements.apply(value)) {
                kind = Math.max(kind, element.kind(each));
            }
            return kind;
        }

        @Override
        public C reducedTo(int kind, C value) {
            return collect.apply(elements.apply(value).stream()
                    .map(each -> element.reducedTo(kind, each))
                    .toList());
        }
    }
}
