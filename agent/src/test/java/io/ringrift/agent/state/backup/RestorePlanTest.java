package io.ringrift.agent.state.backup;

import static io.ringrift.agent.state.Replica.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.ReplicatedStateProperties;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@net.jqwik.api.Tag("slow")
class RestorePlanTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long USUAL = StateMemory.roomBytes(128 << 20);
    private static final VoterMemory EMPTY = VoterMemory.of(128 << 20, 0);

    @Test
    void afterEachTotalLossEverythingIsAboveWhatTheLostGroupGranted() throws IOException {
        Replica lost = new Replica();
        grant(lost);
        byte[] backup = Replica.backup(lost.state);

        for (int loss = 1; loss <= 3; loss++) {
            long highest = 0;
            for (int i = 0; i < 100; i++) {
                highest = Math.max(highest, Collections.max(grant(lost)));
            }
            // The last time it is a backup that a restored group has made.
            byte[] restored = loss < 3 ? backup : Replica.backup(lost.state);
            lost = new Replica();
            lost.restore(Replica.plan(restored, NOW + loss));

            long before = highest;
            assertThat(grant(lost)).allMatch(counter -> counter > before && counter < 1L << 53);
        }
    }

    /** Uses every counter: of a key that stays and a new one, of a lock that stays and a new one, and of work ids. */
    private static List<Long> grant(Replica at) {
        Answer.Held kept = (Answer.Held) at.ask(new Command.AcquireLock("kept", "a", 60_000));
        Answer.Held fresh = (Answer.Held) at.ask(new Command.AcquireLock("fresh", "a", 60_000));
        at.ask(new Command.ReleaseLock("fresh", "a", fresh.lock().token()));
        List<Long> counters = List.of(
                kept.lock().token(),
                fresh.lock().token(),
                put(at, "kept"),
                put(at, "fresh"),
                at.add(new Command.NewWork(Optional.empty(), "t", json("{}"), 1, 1, 1))
                        .sequence());
        at.ask(new Command.DeleteKey("fresh", OptionalLong.empty()));
        return counters;
    }

    private static long put(Replica at, String key) {
        return ((Answer.Version) at.ask(new Command.PutKey(key, json("1"), OptionalLong.empty()))).version();
    }

    @Test
    void aWrongClockNeitherLowersTheCountersNorTakesThemBeyondWhatJsonHolds() throws IOException {
        assertThat(RestorePlan.counter(5, NOW, 0)).as("behind").isEqualTo(NOW * 1_000);
        assertThat(RestorePlan.counter(5, NOW, Long.MAX_VALUE / 2)).as("ahead").isEqualTo(NOW * 1_000);
        assertThat(RestorePlan.counter(2_000 * NOW, NOW, NOW + 2))
                .as("was ahead at an earlier restore")
                .isGreaterThan(RestorePlan.counter(2_000 * NOW, NOW, NOW + 1))
                .isGreaterThan(2_000 * NOW + 1_000_000_000_000L);
    }

    /** It fails if the copy takes a backup of a new format for damaged, or loses some of it. */
    @Property(tries = 60)
    void theBackupOfAnyEarlierStateIsRestoredWhole(@ForAll long seed) throws IOException {
        ReplicatedState state = new ReplicatedState();
        ReplicatedStateProperties.entries(new Random(seed)).forEach(state::apply);
        RestorePlan plan = Replica.plan(Replica.backup(state));
        Replica other = new Replica().writing(EntryKinds.FIRST);
        other.now = state.nowMillis();

        assertThat(other.restore(plan)).isEqualTo(new Answer.Done());

        assertThat(other.state.sizes()).isEqualTo(state.sizes());
        assertThat(plan.needs().heap()).isGreaterThanOrEqualTo(state.bytes());
        // Apart from the time that its claims get to report.
        state.work().restored(state.nowMillis());
        assertThat(encodedWork(other.state)).isEqualTo(encodedWork(state));
    }

    @Property(tries = 20)
    void theBackupOfAnyStateWithFinishedWorkIsRestoredWhole(@ForAll long seed) throws IOException {
        ReplicatedState state = new ReplicatedState();
        ReplicatedStateProperties.entries(new Random(seed)).forEach(state::apply);
        Replica.switchToTodaysRules(state);
        Replica other = new Replica();
        other.now = state.nowMillis();

        assertThat(other.restore(Replica.backup(state))).isEqualTo(new Answer.Done());

        assertThat(other.state.sizes()).isEqualTo(state.sizes());
        assertThat(other.state.finished().bytes()).isEqualTo(state.finished().bytes());
        state.work().restored(state.nowMillis());
        assertThat(encodedWork(other.state)).isEqualTo(encodedWork(state));
    }

    private static byte[] encodedWork(ReplicatedState state) {
        return new Answer.Added(List.copyOf(state.work().items())).encode();
    }

    @Test
    void whatNoStateCanHoldIsRefused() {
        CraftedBackups.malformed()
                .forEach((name, backup) -> assertThatIOException().as(name).isThrownBy(() -> Replica.plan(backup)));
    }

    @Test
    void memoryThatTheStatesEstimateLeavesOutIsCounted() throws IOException {
        assertThat(Replica.plan(CraftedBackups.longClaimants(50)).needs().fits(USUAL))
                .isFalse();
        assertThat(Replica.plan(CraftedBackups.work(5_000, 64)).needs().fits(USUAL))
                .isFalse();
        assertThat(Replica.plan(CraftedBackups.work(5_000, 0)).needs().fits(USUAL))
                .isTrue();
    }

    @Test
    void theCompressedBackupHasToFitBesideThePresentState() throws IOException {
        RestoreNeeds needs = Replica.plan(CraftedBackups.noise(8, 512 << 10)).needs();
        VoterMemory full = VoterMemory.of(31 << 20, 11 << 20);

        assertThat(needs.fits(VoterMemory.of(31 << 20, 0))).isTrue();
        assertThat(needs.fits(full)).isFalse();
        assertThat(needs.advice(full)).contains("256Mi", "present state, which takes 11 MiB");
        assertThat(Replica.plan(CraftedBackups.tinyKeys(1)).needs().fits(VoterMemory.of(31 << 20, 20 << 20)))
                .isTrue();
    }

    @Test
    void theIndexOfWorkTypesIsCountedAlikeInABackupAndInItsState() throws IOException {
        RestorePlan plan = Replica.plan(CraftedBackups.work(1_000, 0));
        Replica replica = new Replica();
        replica.restore(plan);

        assertThat(plan.needs().heap() + plan.needs().index())
                .isEqualTo(replica.state.use().heapBytes())
                .isGreaterThan(replica.state.bytes());
    }

    @Test
    void aBackupThatIsTooLargeNamesMemoryThatIsEnough() throws IOException {
        byte[] backup = CraftedBackups.tinyKeys(300_000);
        RestoreNeeds refused =
                RestorePlan.of(new ArrayDeque<>(List.of(backup)), NOW, USUAL).needs();

        assertThat(refused.fits(USUAL)).isFalse();
        assertThat(refused.advice(EMPTY)).contains("224 MiB", "448Mi", "-Xmx224m");
        assertThat(Replica.plan(backup).needs().fits(StateMemory.roomBytes(refused.neededHeapBytes(0))))
                .isTrue();
        assertThat(RestoreNeeds.atLeast(1L << 40).advice(EMPTY)).contains("at most 512 MiB");
    }
}
