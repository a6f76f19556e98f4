package io.ringrift.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlatformFinderTest {
    @Test
    void readsTheClustersDomainFromAPodsResolver() {
        assertThat(PlatformFinder.searchedDomain(Stream.of(
                        "nameserver 10.96.0.10",
                        "search games.svc.k8s.example.com svc.k8s.example.com k8s.example.com example.com",
                        "options ndots:5")))
                .isEqualTo("k8s.example.com");
        assertThat(PlatformFinder.searchedDomain(Stream.of("search\tgames.svc.corp. svc.corp. corp.")))
                .isEqualTo("corp");
    }

    @Test
    void takesTheUsualOneOutsideOfPods() {
        assertThat(PlatformFinder.searchedDomain(Stream.of("nameserver 127.0.0.53", "search example.com", "")))
                .isEqualTo("cluster.local");
        assertThat(PlatformFinder.searchedDomain(Stream.empty())).isEqualTo("cluster.local");
    }
}
