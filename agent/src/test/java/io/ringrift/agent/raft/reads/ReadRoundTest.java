package io.ringrift.agent.raft.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.reads.ReadRound.Facts;
import io.ringrift.agent.raft.reads.ReadRound.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ReadRoundTest {
    private static final int SELF = 0;
    private static final long TERM = 7;
    private static final long COMMITTED = 20;
    private static final List<Integer> PEERS = List.of(0, 1, 2, 3, 4, 5, 6);

    /** Some peers have moved on to a later term. Answers are lost and reordered, and the state catches up slowly. */
    @Property(tries = 3_000)
    void readsAreAnsweredIfAndOnlyIfNoOtherLeaderCanExist(@ForAll Random random) {
        List<Integer> voters = some(random, 1 + random.nextInt(5));
        List<Integer> former = some(random, random.nextBoolean() ? 0 : 1 + random.nextInt(5));
        Set<Integer> movedOn = new HashSet<>(some(random, random.nextInt(5)));
        movedOn.remove(SELF);
        long applied = COMMITTED - random.nextInt(3);
        Facts<Integer> now = new Facts<>(TERM, true, COMMITTED, applied, voters, former);
        ReadRound<Integer> round = new ReadRound<>(SELF, now);
        List<Integer> inFlight = new ArrayList<>(round.askMajority(now, some(random, random.nextInt(4))));
        Set<Integer> unheard = new HashSet<>(PEERS);
        unheard.remove(SELF);

        for (int step = 0; step < 1_000 && round.status(now) == Status.WAITING; step++) {
            int event = random.nextInt(6);
            if (event == 0) {
                inFlight.addAll(round.askRest(now));
                assertThat(inFlight).doesNotHaveDuplicates().doesNotContain(SELF);
            } else if (event == 1) {
                applied++;
                now = new Facts<>(TERM, true, applied + 3, applied, voters, former);
            } else if (!inFlight.isEmpty()) {
                int peer = inFlight.remove(/* index */ random.nextInt(inFlight.size()));
                if (movedOn.contains(peer) || event == 2) {
                    round.answered(peer, List.of(0L, TERM - 1, TERM + 1).get(random.nextInt(3)));
                } else {
                    round.answered(peer, TERM);
                    unheard.remove(peer);
                }
            }
        }

        if (round.status(now) == Status.READABLE) {
            assertThat(isHalf(unheard, voters) || isHalf(unheard, former)).isFalse();
            assertThat(applied).isGreaterThanOrEqualTo(COMMITTED);
        } else {
            assertThat(isHalf(movedOn, voters) || isHalf(movedOn, former)).isTrue();
        }
    }

    @Example
    void onlyABareMajorityIsAskedAndTheQuickestComeFirst() {
        Facts<Integer> five = facts(TERM, true, 5);
        ReadRound<Integer> round = new ReadRound<>(SELF, five);
        assertThat(round.askMajority(five, List.of(6, 4))).containsExactly(4, 1);
        round.answered(1, TERM);
        assertThat(round.askRest(five)).containsExactly(2, 3);
        round.answered(3, TERM);

        assertThat(round.status(five)).isEqualTo(Status.READABLE);
        assertThat(new ReadRound<>(SELF, five).askMajority(five, round.confirmed()))
                .containsExactlyInAnyOrder(1, 3);
    }

    @Example
    void aSingleVoterAsksNobodyButMustLeadInOneTermThroughout() {
        Facts<Integer> alone = facts(TERM, true, 1);
        ReadRound<Integer> round = new ReadRound<>(SELF, alone);

        assertThat(round.askMajority(alone, PEERS)).isEmpty();
        assertThat(round.status(alone)).isEqualTo(Status.READABLE);
        assertThat(round.status(facts(TERM, true, 2))).isEqualTo(Status.WAITING);
        assertThat(round.status(facts(TERM, false, 1))).isEqualTo(Status.NOT_LEADER);
        assertThat(round.status(facts(TERM + 1, true, 1))).isEqualTo(Status.NOT_LEADER);
        assertThat(new ReadRound<>(SELF, facts(TERM, false, 1)).status(alone)).isEqualTo(Status.NOT_LEADER);
    }

    private static Facts<Integer> facts(long term, boolean leads, int voters) {
        return new Facts<>(term, leads, COMMITTED, COMMITTED, PEERS.subList(0, voters), List.of());
    }

    private static boolean isHalf(Set<Integer> peers, List<Integer> voters) {
        return !voters.isEmpty() && 2 * voters.stream().filter(peers::contains).count() >= voters.size();
    }

    private static List<Integer> some(Random random, int count) {
        List<Integer> all = new ArrayList<>(PEERS);
        Collections.shuffle(all, random);
        return all.subList(0, count);
    }
}
