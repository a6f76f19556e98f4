package io.ringrift.agent.http.connections;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnsentAnswersTest {
    @Test
    void asManyOfTheSlowestReadersGoAsTheNewAnswerNeeds() {
        UnsentAnswers<String> unsent = new UnsentAnswers<>(100);
        unsent.add("slowest", 10);
        unsent.add("done", 30);
        unsent.add("slow", 30);
        assertThat(unsent.add("recent", 30)).isEmpty();
        unsent.remove("done");

        assertThat(unsent.add("new", 60)).containsExactly("slowest", "slow");
    }
}
