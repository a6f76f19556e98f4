package io.ringrift.agent.http.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreadAnswersTest {
    private final UnreadAnswers<String> answers = new UnreadAnswers<>();
    private final List<String> unread = new ArrayList<>();

    private static Duration at(double seconds) {
        return Duration.ofMillis((long) (seconds * 1000));
    }

    private void send(String connection, double seconds) {
        answers.sent(connection, () -> unread.add(connection), at(seconds));
    }

    @Test
    void anAnswerWhoseConnectionIsResetAtOnceCountsAsUnreadALittleLater() {
        send("a", 1);
        answers.reset("a", at(1.5));
        answers.closed("a");
        answers.look(at(4));
        assertThat(unread).isEmpty();
        answers.look(at(4.5));
        answers.look(at(9));
        assertThat(unread).containsExactly("a");
    }

    @Test
    void whoeverClosesAsksAgainOrLeavesLaterHasReadIt() {
        List.of("closed", "asked", "later").forEach(connection -> send(connection, 1));
        answers.closed("closed");
        answers.reset("closed", at(1.1));
        answers.asked("asked");
        answers.reset("asked", at(1.1));
        answers.reset("later", at(2.1));
        answers.look(at(60));
        assertThat(unread).isEmpty();
    }
}
