package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import io.ringrift.client.Lock;
import io.ringrift.client.Member;
import io.ringrift.client.RingRift;
import io.ringrift.client.UnreachableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.mockito.InOrder;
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
    void theLockIsHeldUntilTheUpdateHasEnded() {
        Lock lock = mock();
        when(client.tryLock(any(), any(), any())).thenReturn(Optional.of(lock));

        assertThat(web.post().uri("/stock")).hasStatusOk();

        InOrder order = inOrder(inventory, lock);
        order.verify(inventory).addOne();
        order.verify(lock).close();
    }

    @Test
    void nothingChangesWithoutTheLock() {
        when(client.tryLock(any(), any(), any())).thenReturn(Optional.empty());

        assertThat(web.post().uri("/stock")).hasStatus(HttpStatus.CONFLICT);
        verifyNoInteractions(inventory);
    }

    @Test
    void theServiceStaysHealthyWithoutItsAgent() {
        when(client.tryLock(any(), any(), any())).thenThrow(UnreachableException.class);

        assertThat(web.post().uri("/stock")).hasStatus(HttpStatus.SERVICE_UNAVAILABLE);
        assertThat(web.get().uri("/health")).hasStatusOk();
    }

    private static Member member(String nodeId, String state) {
        return new Member(nodeId, state, Optional.empty(), Instant.EPOCH);
    }
}
