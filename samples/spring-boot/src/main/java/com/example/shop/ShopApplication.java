package com.example.shop;

import io.ringrift.client.Leadership;
import io.ringrift.client.RingRift;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Connects the service to the RingRift agent in its pod. */
@SpringBootApplication
public class ShopApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    @Bean
    RingRift ringRift() {
        // By default, a call waits 30 s for an agent, which is too long for a web request.
        return RingRift.builder().retryFor(Duration.ofSeconds(1)).build();
    }

    @Bean
    Leadership leadership(RingRift client, ReportTask task) {
        // The task leaves nothing running, so the next leader may start as soon as it returns.
        return client.leadership().releaseOnReturn().start(task);
    }
}
