package io.ringrift.agent.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FormerLeasesTest {
    private final FormerLeases leases = new FormerLeases(100);

    @Test
    void theLatestContactOfAnyElectorCounts() {
        leases.contact(200);
        leases.granted(7, 150, 300);
        assertThat(leases.lastRenewal(7, 400)).as("its own").isEqualTo(200);
        leases.granted(7, 60, 310);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(250);
    }

    @Test
    void aStartCountsAsAContact() {
        assertThat(leases.silence(130)).isEqualTo(30);
    }

    @Test
    void neitherItsOwnLeadNorALateVoteCountsPastTheElection() {
        leases.granted(7, 50, 300);
        leases.contact(410);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(250);
        leases.granted(7, 0, 420);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(400);
    }

    @Test
    void votesOfAnotherTermSayNothing() {
        leases.granted(7, 150, 300);
        assertThat(leases.lastRenewal(8, 400)).isEqualTo(400);
        leases.granted(8, 10, 350);
        leases.granted(7, 200, 360);
        assertThat(leases.lastRenewal(8, 400)).isEqualTo(340);
    }
}
