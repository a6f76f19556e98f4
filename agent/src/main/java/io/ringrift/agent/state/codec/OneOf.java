package io.ringrift.agent.state.codec;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores one of several kinds of message, under the number of its kind. */
public final class OneOf<T> {
    private final Map<Class<?>, Choice<? extends T>> byType = new HashMap<>();
    private final Map<Integer, Choice<? extends T>> byNumber = new HashMap<>();

    /** @param since the entry kind that came with this message; 0 if a released format holds it too */
    public record Choice<M>(int number, int since, Schema<M> schema) {
        private M cast(Object message) {
            return schema.type().cast(message);
        }

        private int kind(Object message) {
            return Math.max(since, schema.kind(cast(message)));
        }

        private void write(Encoder out, Object message) throws IOException {
            schema.write(out, number, cast(message));
        }

        private Optional<M> reducedTo(int kind, Object message) {
            return since > kind ? Optional.empty() : Optional.of(schema.reducedTo(kind, cast(message)));
        }
    }

    public OneOf(List<Choice<? extends T>> choices) {
        for (Choice<? extends T> choice : choices) {
            byType.put(choice.schema().type(), choice);
            if (byNumber.put(choice.number(), choice) != null) {
                throw new IllegalArgumentException("Two messages have the number " + choice.number());
            }
        }
    }

    /** The entry kind that this message needs; 0 if a released format holds all of it. */
    public int kind(T message) {
        Choice<? extends T> choice = byType.get(message.getClass());
        return choice == null ? 0 : choice.kind(message);
    }

    /** The message without what came after this entry kind; empty if the message itself did. */
    public Optional<T> reducedTo(int kind, T message) {
        return byType.get(message.getClass()).reducedTo(kind, message).map(reduced -> reduced);
    }

    public void write(Encoder out, T message) throws IOException {
        byType.get(message.getClass()).write(out, message);
    }

    public T read(Decoder in) throws IOException {
        int key = Schema.key(in);
        Choice<? extends T> choice = byNumber.get(key >> 3);
        if (choice == null || (key & 7) != FieldType.GROUP) {
            throw Decoder.malformed("message " + (key >> 3));
        }
        return choice.schema().read(in, choice.number(), null);
    }
}
