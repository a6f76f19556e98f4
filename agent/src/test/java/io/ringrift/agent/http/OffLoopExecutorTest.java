package io.ringrift.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OffLoopExecutorTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close();
    }

    @Test
    void largeDocumentsKeepNobodyWaitingAndComeBackToTheEventLoop() throws Exception {
        assertThat(worksOnEventLoop(1_000)).isTrue();
        assertThat(worksOnEventLoop(500_000)).isFalse();
    }

    private boolean worksOnEventLoop(int bytes) throws Exception {
        return Future.<Boolean>future(result ->
                        vertx.runOnContext(start -> OffLoopExecutor.given(bytes, Context::isOnEventLoopThread)
                                .onSuccess(worked -> {
                                    assertThat(Context.isOnEventLoopThread()).isTrue();
                                    result.complete(worked);
                                })))
                .await(10, TimeUnit.SECONDS);
    }
}
