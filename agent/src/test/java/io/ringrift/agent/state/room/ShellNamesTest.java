package io.ringrift.agent.state.room;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShellNamesTest {
    private static final String REFUSAL = "`ringrift work release --sweep%1$s` lets its held results be forgotten, and"
            + " `ringrift work delete --sweep%1$s` deletes its items. Give them up with `ringrift work release"
            + " --type%1$s`. More memory raises the limit. Delete it with `ringrift work delete --sweep%1$s`.";

    @Test
    void aNameIsOneArgumentWhateverItContains() {
        assertThat(ShellNames.quotedIn(REFUSAL.formatted(" Bob's `a`. $1 run")))
                .isEqualTo(REFUSAL.formatted("='Bob'\\''s `a`. $1 run'"));
        assertThat(ShellNames.quotedIn(REFUSAL.formatted(" -x"))).isEqualTo(REFUSAL.formatted("='-x'"));
    }

    @Test
    void aPlainNameStays() {
        assertThat(ShellNames.quotedIn(REFUSAL.formatted(" lr-2"))).isEqualTo(REFUSAL.formatted(" lr-2"));
    }
}
