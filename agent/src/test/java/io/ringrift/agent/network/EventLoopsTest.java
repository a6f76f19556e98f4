package io.ringrift.agent.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventLoopsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void noLoopIsSharedHoweverManyClientsWereMadeBefore(int clients) {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(EventLoops.COUNT));
        try {
            vertx.getOrCreateContext();
            for (int made = 0; made < clients; made++) {
                vertx.createHttpClient();
            }

            EventLoops loops = EventLoops.of(vertx);

            assertThat(List.of(loops.cores(), loops.swim(), loops.rest()))
                    .extracting(ContextInternal::nettyEventLoop)
                    .doesNotHaveDuplicates();
        } finally {
            vertx.close().await();
        }
    }
}
