package io.ringrift.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseTest {
    @ParameterizedTest
    @CsvSource({
        "0.1.0, 0.10.2, false",
        "0.9.9, 0.11.0, true",
        "0.10.0, 0.11.3, false",
        "0.10.7, 0.12.0, true",
        "0.11.0, 0.6.0, false"
    })
    void onlyTheBridgeMayBeReachedFromAfar(String from, String to, boolean tooOld) {
        assertThat(Release.parse(from)
                        .orElseThrow()
                        .isTooOldFor(Release.parse(to).orElseThrow()))
                .isEqualTo(tooOld);
    }

    @ParameterizedTest
    @CsvSource({
        "ringrift/agent:0.6.0, 0.6.0",
        "registry:5000/agent:0.10.1-20270105-ab@sha256:12, 0.10.1",
        "registry:5000/agent@sha256:12,",
        "agent:latest,",
        "own/agent:2024.1.5,"
    })
    void onlyATagThatCanBeOursNamesARelease(String image, String release) {
        assertThat(Release.ofImage(image).map(Release::toString)).isEqualTo(Optional.ofNullable(release));
    }
}
