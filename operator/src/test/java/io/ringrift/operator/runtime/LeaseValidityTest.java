package io.ringrift.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class LeaseValidityTest {
    private Instant now = Instant.EPOCH;
    private final LeaseValidity validity = new LeaseValidity("me", Duration.ofSeconds(9), () -> now);

    @Test
    void holdsOnlyWhileTheOwnRenewalIsRecent() {
        validity.read(() -> renewedBy("other"));
        assertThat(validity.holds()).isFalse();

        validity.read(() -> renewedBy("me"));
        validity.read(() -> {
            throw new KubernetesClientException("unreachable");
        });
        assertThat(validity.holds()).isTrue();

        now = now.plusSeconds(9);
        assertThat(validity.holds()).isFalse();
    }

    private Lease renewedBy(String holder) {
        return new LeaseBuilder()
                .withNewSpec()
                .withHolderIdentity(holder)
                .withRenewTime(now.atZone(ZoneOffset.UTC))
                .endSpec()
                .build();
    }
}
