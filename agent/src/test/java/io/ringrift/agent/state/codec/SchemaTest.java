package io.ringrift.agent.state.codec;

import static io.ringrift.agent.state.codec.FieldTypes.NUMBER;
import static io.ringrift.agent.state.codec.FieldTypes.TEXT;
import static io.ringrift.agent.state.codec.FieldTypes.list;
import static io.ringrift.agent.state.codec.FieldTypes.optional;
import static io.ringrift.agent.state.codec.Schema.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.junit.jupiter.api.Test;

public class SchemaTest {
    public record Old(String name, long size) {}

    public record Grown(String name, long size, Optional<String> note, List<Old> parts) {}

    private static final Schema<Old> OLD = Schema.of(Old.class, field(1, TEXT, Old::name), field(2, NUMBER, Old::size));
    private static final Schema<Grown> GROWN = Schema.of(
            Grown.class,
            field(1, TEXT, Grown::name),
            field(2, NUMBER, Grown::size),
            field(7, optional(TEXT), Grown::note).since(11),
            field(3, list(OLD), Grown::parts).since(12));

    private final Grown grown = new Grown("é", 300, Optional.of(""), List.of(new Old("", 0), new Old("b", 1)));

    @Test
    void protocolBuffersReadsWhatIsWritten() throws IOException {
        UnknownFieldSet message = UnknownFieldSet.parseFrom(encode(GROWN, grown))
                .getField(1)
                .getGroupList()
                .getFirst();

        assertThat(message.getField(1).getLengthDelimitedList().getFirst().toStringUtf8())
                .isEqualTo("é");
        assertThat(message.getField(2).getVarintList()).containsExactly(300L);
        assertThat(message.getField(3).getGroupList()).hasSize(2);
    }

    @Test
    void olderAndNewerReadersUnderstandEachOther() throws IOException {
        assertThat(decode(GROWN, encode(GROWN, grown))).isEqualTo(grown);
        assertThat(decode(OLD, encode(GROWN, grown))).isEqualTo(new Old("é", 300));
        assertThat(decode(GROWN, encode(OLD, new Old("a", 0))))
                .isEqualTo(new Grown("a", 0, Optional.empty(), List.of()));
    }

    @Test
    void aValueNeedsTheKindOfItsNewestField() {
        assertThat(GROWN.kind(grown)).isEqualTo(12);
        assertThat(GROWN.reducedTo(11, grown)).isEqualTo(new Grown("é", 300, Optional.of(""), List.of()));
        assertThat(GROWN.kind(GROWN.reducedTo(10, grown))).isZero();
    }

    @Test
    void aComponentWithoutAFieldIsFoundAtOnce() {
        assertThatThrownBy(() -> Schema.of(Old.class, field(1, TEXT, Old::name)))
                .hasMessageContaining("one field for each of its components");
    }

    @Test
    void damageIsOnlyEverAnIoException() {
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < 5_000; round++) {
            byte[] bytes = encode(GROWN, grown);
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(decode(GROWN, bytes)).isNotNull();
            } catch (IOException expected) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    private static <T> byte[] encode(Schema<T> schema, T value) {
        return Encoder.bytes(out -> schema.codec().write(out, value));
    }

    private static <T> T decode(Schema<T> schema, byte[] bytes) throws IOException {
        return schema.codec().read(new Decoder(bytes));
    }
}
