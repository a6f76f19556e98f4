package io.ringrift.agent.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TranscriptTest {
    private static Transcript text(long offset, String text) {
        return new Transcript(List.of(new Span(offset, text.getBytes(UTF_8))), false);
    }

    private static List<String> shown(Transcript transcript) {
        return transcript.spans().stream()
                .map(span -> span.offset() + ":" + new String(span.bytes(), UTF_8))
                .toList();
    }

    @Test
    void messagesMayRepeatOverlapAndComeInAnyOrder() {
        String whole = IntStream.range(0, 500).mapToObj(i -> "line " + i + "\n").reduce("", String::concat);
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            List<Transcript> messages = new ArrayList<>();
            for (int at = 0; at < whole.length(); at += 100) {
                messages.add(text(at, whole.substring(at, Math.min(whole.length(), at + 100 + random.nextInt(300)))));
                messages.add(messages.get(random.nextInt(messages.size())));
            }
            Collections.shuffle(messages, random);

            assertThat(shown(Transcript.merge(messages))).as("seed %d", seed).containsExactly("0:" + whole);
        }
    }

    @Test
    void aGapStaysAGapAndOneClosedPartClosesAll() {
        Transcript merged = Transcript.merge(List.of(text(10, "late"), new Transcript(List.of(), true), text(0, "ab")));

        assertThat(shown(merged)).containsExactly("0:ab", "10:late");
        assertThat(merged.closed()).isTrue();
        assertThat(shown(merged.from(12))).containsExactly("12:te");
        assertThat(merged.from(14).spans()).isEmpty();
    }

    @Test
    void longOutputKeepsItsHeadAndTailWithoutSplittingACharacter() {
        Transcript merged = Transcript.merge(List.of(text(0, "€".repeat(200_000) + "!")));

        assertThat(shown(merged)).hasSize(2).noneMatch(part -> part.contains("\uFFFD"));
        assertThat(merged.spans().getFirst().end()).isBetween(16L << 10, (16L << 10) + 2);
        assertThat(merged.spans().getLast().bytes().length).isBetween((240 << 10) - 2, 240 << 10);
        assertThat(merged.end()).isEqualTo(600_001);
    }

    @Test
    void outputThatJustFitsHasNoGap() {
        String all = "x".repeat(Transcript.HEAD_BYTES + Transcript.TAIL_BYTES);

        assertThat(shown(Transcript.merge(List.of(text(0, all))))).containsExactly("0:" + all);
    }

    @Test
    void theNumberOfGapsIsBounded() {
        Transcript merged = Transcript.merge(
                IntStream.range(0, 10_000).mapToObj(i -> text(2L * i, "x")).toList());

        assertThat(merged.spans()).hasSize(257);
        assertThat(merged.end()).isEqualTo(19_999);
    }

    @Test
    void messagesBetweenAgentsSurviveTheWire() throws IOException {
        AttemptKey key = new AttemptKey(new ItemKey("a/b", 7), 3);
        VoterRequest read = new VoterRequest.Read(key, 1L << 40);
        var append = (VoterRequest.Append) VoterRequest.decode(new VoterRequest.Append(key, text(5, "é")).encode());
        Stored stored = Stored.decode(new Stored(List.of(1, 3), text(5, "é")).encode());

        assertThat(VoterRequest.decode(read.encode())).isEqualTo(read);
        assertThat(append.key()).isEqualTo(key);
        assertThat(shown(append.content())).isEqualTo(shown(stored.content())).containsExactly("5:é");
        assertThat(stored.attempts()).containsExactly(1, 3);
    }
}
