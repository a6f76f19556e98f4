package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    @Test
    void aPodsVariablesSayAllThereIsToKnow() {
        Settings settings = Settings.of(Map.of(
                "RINGRIFT_URL", " http://127.0.0.1:1001/ ",
                "RINGRIFT_CLUSTER_AUTH_TOKEN", "secret",
                "RINGRIFT_NODE_ID", "demo-1",
                "RINGRIFT_EPOCH", "7"));

        assertThat(settings.urls()).containsExactly("http://127.0.0.1:1001");
        assertThat(settings.credential()).contains("secret");
        assertThat(settings.nodeId()).contains("demo-1");
        assertThat(settings.epoch()).contains(7L);
        assertThat(settings.besideTheAgent()).isTrue();
    }

    @Test
    void withoutVariablesTheAgentIsOnThisMachine() {
        Settings settings = Settings.of(Map.of("RINGRIFT_URL", " "));

        assertThat(settings.urls()).containsExactly("http://127.0.0.1:8770");
        assertThat(settings.credential()).isEmpty();
        assertThat(settings.nodeId()).isEmpty();
    }

    @Test
    void aFileComesFirstAndIsReadAgainWhenItIsReplaced(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "first\n");
        Settings settings = Settings.of(Map.of(
                "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", file.toString(), "RINGRIFT_CLUSTER_AUTH_TOKEN", "of the past"));
        assertThat(settings.credential()).contains("first");

        Files.writeString(file, "second\n");
        assertThat(settings.credential()).contains("second");

        Files.writeString(file, "third", StandardCharsets.UTF_16);
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(settings::credential)
                .withMessageEndingWith("Save it as UTF-8");

        Files.delete(file);
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(settings::credential)
                .withMessageContaining("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE=" + file);
    }

    @ParameterizedTest
    @CsvSource({
        "RINGRIFT_URL, 127.0.0.1:8770",
        "RINGRIFT_URL, http://a:99999",
        "RINGRIFT_URL, ','",
        "RINGRIFT_URL, 'http://a,ftp://b'",
        "RINGRIFT_NODE_ID, Node_1",
        "RINGRIFT_EPOCH, -1"
    })
    void whatCannotBeUsedIsNamedWithWhatCan(String name, String value) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> Settings.of(Map.of(name, value)))
                .withMessageStartingWith(name + "=" + value)
                .withMessageMatching(".*(must be|expected) .*");
    }
}
