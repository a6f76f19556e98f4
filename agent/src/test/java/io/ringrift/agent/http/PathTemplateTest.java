package io.ringrift.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathTemplateTest {
    @ParameterizedTest
    @CsvSource({
        "/kv/s3://bucket/x, s3://bucket/x",
        "/kv/s3%3A%2F%2Fbucket%2Fx, s3://bucket/x",
        "/kv/a/../b, a/../b",
        "/kv/a/./b/, a/./b/",
        "/kv/a+b%20c, a+b c",
        "/kv/%C3%A4, ä"
    })
    void aKeyIsWhatTheClientWrote(String path, String key) {
        assertThat(PathTemplate.values("/kv/{key}", path, Map.of("key", "made-plain")))
                .isEqualTo(Map.of("key", key));
    }

    @Test
    void otherVariablesAreTheRouters() {
        Map<String, String> matched = Map.of("id", "7");
        assertThat(PathTemplate.values("/work/{id}/start", "/work//7/start", matched))
                .isEqualTo(matched);
        Map<String, String> key = Map.of("key", "x");
        assertThat(PathTemplate.values("/kv/{key}", "//kv/x", key)).isEqualTo(key);
    }
}
