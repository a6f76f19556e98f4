package io.ringrift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.parser.Inputs;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConfigControlTest {
    @Test
    void aDocumentIsNotAcceptedBeforeItCanBeApplied() {
        Vertx vertx = Vertx.vertx();
        try {
            var state = Inputs.started(Inputs.start()).state();
            var accepted = new CompletableFuture<OptionalLong>();
            vertx.runOnContext(first -> {
                new ConfigControl(vertx, state, null, null, null).push(7, Map.of("RINGRIFT_LOG_LEVEL", "DEBUG"));
                vertx.runOnContext(afterIt -> accepted.complete(state.status().generation()));
            });

            assertThat(accepted.join()).isEmpty();
        } finally {
            vertx.close().await();
        }
    }
}
