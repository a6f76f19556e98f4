package io.ringrift.agent.output;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * What voters have of a work item's output.
 *
 * @param attempts those that have output, in order
 * @param content of the attempt that was asked for
 */
public record Stored(List<Integer> attempts, Transcript content) {
    public static final Stored NOTHING = new Stored(List.of(), Transcript.EMPTY);

    public static Stored merge(Collection<Stored> answers) {
        return new Stored(
                answers.stream()
                        .flatMap(answer -> answer.attempts.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                Transcript.merge(answers.stream().map(Stored::content).toList()));
    }

    public byte[] encode() {
        return Encoder.bytes(out ->
                content.write(out.tag(VoterRequest.VERSION).many(attempts, (to, attempt) -> to.number(attempt))));
    }

    public static Stored decode(byte[] message) throws IOException {
        Decoder in = Decoder.ofVersion(VoterRequest.VERSION, message);
        return new Stored(in.many(from -> from.number(Integer.MAX_VALUE)), Transcript.read(in));
    }
}
