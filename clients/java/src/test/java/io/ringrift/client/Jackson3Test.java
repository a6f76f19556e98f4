package io.ringrift.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Spring Boot 4 has Jackson 3, whose trees are unrelated to those of the client's Jackson 2. */
class Jackson3Test {
    private static final JsonMapper SPRING = new JsonMapper();

    record Plan(Instant due, List<Double> rates) {}

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\":[1,0.5,null]}", "[{}]", "\"text\"", "7", "null"})
    void itsTreesAreWrittenAsTheirContent(String json) {
        assertThat(Json.snapshot(SPRING.readTree(json), 100)).hasToString(json);
        assertThat(Json.tree(Map.of("in", SPRING.readTree(json)))).hasToString("{\"in\":" + json + "}");
    }

    @Test
    void itsMapperConvertsAndWritesTheClientsTrees() {
        String config = "{\"due\":\"1970-01-01T00:00:00Z\",\"rates\":[0.50]}";
        WorkItem item = new WorkItem(Json.read(("{\"config\":" + config + "}").getBytes(UTF_8)));

        assertThat(SPRING.convertValue(item.config(), Plan.class)).isEqualTo(new Plan(Instant.EPOCH, List.of(0.5)));
        assertThat(SPRING.writeValueAsString(item.config())).isEqualTo(config);
        assertThat(SPRING.writeValueAsString(item.config().path("rates"))).isEqualTo("[0.50]");
    }
}
