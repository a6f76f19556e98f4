package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ringrift.client.Member;
import io.ringrift.client.RingRift;
import io.ringrift.client.UnreachableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

/** Mockito replaces the client, so these tests need no agent. */
class ShopControllerTest {
    private final RingRift client = mock();
    private final Inventory inventory = mock();
    private final MockMvcTester web = MockMvcTester.of(new ShopController(client, inventory));

    @Test
    void onlyLiveMembersAreListed() {
        when(client.members()).thenReturn(List.of(member("shop-0", "ALIVE"), member("shop-1", "FAILED")));

        assertThat(web.get().uri("/members")).hasBodyTextEqualTo("[\"shop-0\"]");
    }

    @Test
    void theServiceStaysHealthyWithoutItsAgent() {
        when(inventory.addOne()).thenThrow(UnreachableException.class);

        assertThat(web.post().uri("/stock")).hasStatus(HttpStatus.SERVICE_UNAVAILABLE);
        assertThat(web.get().uri("/health")).hasStatusOk();
    }

    private static Member member(String nodeId, String state) {
        return new Member(nodeId, state, Optional.empty(), Instant.EPOCH);
    }
}
