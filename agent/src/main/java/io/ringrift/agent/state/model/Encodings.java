package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.released.AnswerCodec;
import io.ringrift.agent.state.model.released.CommandCodec;
import io.ringrift.agent.state.model.tagged.AnswerSchemas;
import io.ringrift.agent.state.model.tagged.CommandSchemas;
import java.io.IOException;

/** Chooses the format of a command or answer: a released one if that can hold all of it, and otherwise tagged fields. */
final class Encodings {
    /** Begins a tagged answer. No released answer begins so. */
    private static final int TAGGED_ANSWER = 100;

    private Encodings() {}

    static void write(Encoder out, Command command, int kind) throws IOException {
        if (kind >= EntryKinds.TAGGED) {
            CommandSchemas.ALL.write(out, command);
        } else {
            CommandCodec.write(out, command);
        }
    }

    /** @param kind what the request says that it needs */
    static Command readCommand(Decoder in, int kind) throws IOException {
        Command command = kind >= EntryKinds.TAGGED ? CommandSchemas.ALL.read(in) : CommandCodec.read(in, kind);
        if (Rules.neededBy(command) > kind) {
            throw Decoder.malformed("a command that entries of kind " + kind + " do not have");
        }
        return command;
    }

    static byte[] encode(Answer answer) {
        return AnswerSchemas.ALL.kind(answer) == 0
                ? AnswerCodec.encode(answer)
                : Encoder.bytes(out -> AnswerSchemas.ALL.write(out.tag(TAGGED_ANSWER), answer));
    }

    static Answer decode(byte[] encoded) throws IOException {
        if (!isTagged(encoded)) {
            return AnswerCodec.decode(encoded);
        }
        Decoder in = new Decoder(encoded, 1, encoded.length);
        Answer answer = AnswerSchemas.ALL.read(in);
        in.end();
        return answer;
    }

    static int version(byte[] encoded) {
        return isTagged(encoded) ? Formats.TAGGED : AnswerCodec.version(encoded);
    }

    static byte[] readableBy(int entryKind, byte[] encoded) throws IOException {
        int version = Formats.readBy(entryKind);
        if (version(encoded) <= version) {
            return encoded;
        }
        Answer answer = decode(encoded);
        if (!isTagged(encoded)) {
            return encode(AnswerCodec.reduced(answer, version));
        }
        Answer released = AnswerSchemas.ALL.reducedTo(entryKind, answer).orElse(AnswerCodec.DROPPED);
        return readableBy(entryKind, encode(released));
    }

    private static boolean isTagged(byte[] encoded) {
        return encoded.length > 0 && encoded[0] == TAGGED_ANSWER;
    }
}
