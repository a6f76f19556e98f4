package com.example.shop;

import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Blocks the JVM's common pool, so that you can see that the leader's task goes on. Leave it out of your service. */
@RestController
class SlowController {
    private static final Duration STEP = Duration.ofSeconds(5);

    @GetMapping("/slow")
    String slow() {
        // The request's own thread takes one of the steps.
        int steps = ForkJoinPool.getCommonPoolParallelism() + 1;
        IntStream.range(0, steps).parallel().forEach(step -> block());
        return "done";
    }

    private static void block() {
        try {
            Thread.sleep(STEP.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
