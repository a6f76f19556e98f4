package io.ringrift.agent.state.finished.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class FileDamageTest {
    private final IOException passing = new FileNotFoundException("Too many open files");

    private long nanos;
    private final FileDamage damage = new FileDamage(Path.of("finished-1.zip"), () -> nanos);

    private void checkFailing() {
        damage.check(List.of(1L), key -> {
            throw passing;
        });
    }

    @Test
    void aPassingFailureIsNoDamage() {
        damage.written();

        assertThat(damage.failed(1, passing)).isFalse();
        checkFailing();
        assertThat(damage.isAny()).isFalse();

        damage.check(List.of(1L), key -> {});
        assertThat(damage.isDue()).isFalse();
        nanos += FileDamage.PASSING.toNanos();
        assertThat(damage.failed(1, passing)).isFalse();
    }

    @Test
    void oneThatLastsIsDamageUntilItEnds() {
        checkFailing();
        nanos += FileDamage.PASSING.toNanos();
        checkFailing();
        assertThat(damage.lacks(1)).isTrue();
        assertThat(damage.describe()).contains("Too many open files");

        assertThat(damage.isDue()).isTrue();
        damage.check(List.of(1L), key -> {});
        assertThat(damage.isAny()).isFalse();
    }
}
