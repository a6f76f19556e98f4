package io.ringrift.agent.process;

import io.ringrift.client.RingRift;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A server for {@link JavaHostIT}, with leader tasks and a worker. It closes none of them. */
final class JavaHost {
    private static final Duration HOUR = Duration.ofHours(1);

    private JavaHost() {}

    public static void main(String[] arguments) throws InterruptedException {
        RingRift client = RingRift.builder().url(arguments[0]).build();
        for (String task : List.of("reports", "invoices")) {
            client.leadership().fenced().start(cluster -> {
                try {
                    System.out.println("began " + task);
                    Thread.sleep(HOUR);
                } finally {
                    Thread.sleep(200);
                    System.out.println("ended " + task);
                }
            });
        }
        client.leadership().fenced().start(cluster -> {
            System.out.println("began polling");
            while (!cluster.isStopping()) {
                LockSupport.park();
            }
            Thread.sleep(HOUR);
        });
        // All but one of these keep waiting, as on a standby.
        for (int i = 0; i < 3; i++) {
            client.leadership().name("shared").fenced().start(cluster -> {});
        }
        client.worker()
                .grace(Duration.ZERO)
                .on("sleep", work -> {
                    System.out.println("began job");
                    Thread.sleep(HOUR);
                    return null;
                })
                .on("exit", work -> {
                    System.exit(3);
                    return null;
                })
                .start();
        Thread.sleep(HOUR);
    }
}
