package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.NodeWork;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Cordons, limits and pauses: what keeps work from being claimed. */
class CordonTest {
    private static final OptionalLong FOR_GOOD = OptionalLong.empty();

    private final Replica replica = new Replica();

    @Test
    void aCordonedNodeGetsNothingAndFinishesWhatItHolds() {
        replica.add("a", "t");
        replica.add("b", "t");
        replica.claim("n1", 1);

        NodeWork node = ((Answer.Node) replica.cordon("n1", "user", FOR_GOOD)).node();

        assertThat(node.oldest()).extracting(NodeWork.Item::id).containsExactly("a");
        assertThat(replica.claim("n1", 1)).isEmpty();
        assertThat(replica.state
                        .longPolls()
                        .inVain(StateRequest.of(new Command.ClaimWork("n1", Set.of(), 1)), replica.now))
                .isPresent();
        assertThat(replica.ask(new Command.StartWork("a", "n1"))).isInstanceOf(Answer.Work.class);
        assertThat(replica.claim("n2", 1)).containsExactly("b");
    }

    @Test
    void cordonsOfTwoOwnersEndIndependently() {
        replica.add("a", "t");
        replica.cordon("n1", "user", FOR_GOOD);
        replica.cordon("n1", "operator", OptionalLong.of(10_000));
        long since = replica.now;
        replica.pass(5);
        Answer renewed = replica.cordon("n1", "operator", OptionalLong.of(10_000));
        assertThat(((Answer.Node) renewed).node().cordons())
                .extracting(Cordon::sinceMillis)
                .containsExactly(since, since);

        replica.ask(new Command.UncordonNode("n1", Optional.of("user")));
        replica.pass(9);
        assertThat(replica.claim("n1", 1)).isEmpty();
        assertThat(replica.state.nextDeadlineMillis()).hasValue(since + 15_000);
        replica.pass(1);
        assertThat(replica.claim("n1", 1)).containsExactly("a");
    }

    @Test
    void theNumberOfCordonsAndRulesIsBounded() {
        IntStream.range(0, 8).forEach(i -> replica.cordon("n1", "owner-" + i, FOR_GOOD));
        assertThat(Replica.code(replica.cordon("n1", "ninth", FOR_GOOD))).isEqualTo(Answer.Code.LIMIT_EXCEEDED);
        assertThat(replica.cordon("n1", "owner-0", FOR_GOOD)).isInstanceOf(Answer.Node.class);

        IntStream.range(0, 1_000).forEach(i -> replica.ask(new Command.PauseType("t" + i, true)));
        assertThat(Replica.code(replica.ask(new Command.PauseType("more", true))))
                .isEqualTo(Answer.Code.LIMIT_EXCEEDED);
        replica.ask(new Command.PauseType("t0", false));
        assertThat(replica.ask(new Command.PauseType("more", true))).isInstanceOf(Answer.Type.class);
    }

    /** Requests that race share an entry, in any order. A model follows the answers. */
    @Test
    void noClaimIsGrantedAfterACordonAndIfIdleNeverCordonsABusyNode() throws IOException {
        int refusedAsBusy = 0;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Replica raced = new Replica();
            IntStream.range(0, 60).forEach(i -> raced.add("w" + i, "t"));
            Model model = new Model();
            for (int entry = 0; entry < 20; entry++) {
                List<Command> commands = Stream.generate(() -> model.next(random))
                        .limit(1 + random.nextInt(5))
                        .toList();
                List<byte[]> requests = commands.stream()
                        .map(one -> StateRequest.of(one).encode())
                        .toList();
                List<byte[]> answers = raced.state
                        .apply(ReplicatedState.batch(raced.epoch, raced.now, requests))
                        .results();
                for (int i = 0; i < commands.size(); i++) {
                    model.check(commands.get(i), Answer.decode(answers.get(i)), "seed " + seed);
                }
            }
            refusedAsBusy += model.refusedAsBusy;
        }
        assertThat(refusedAsBusy).isGreaterThan(100);
    }

    private static final class Model {
        private final Set<String> cordoned = new HashSet<>();
        private final Map<String, WorkItem> held = new TreeMap<>();
        private int refusedAsBusy;

        Command next(Random random) {
            String node = "n" + random.nextInt(3);
            return switch (random.nextInt(6)) {
                case 0 -> new Command.CordonNode(node, "user", Optional.empty(), FOR_GOOD, random.nextBoolean());
                case 1 -> new Command.UncordonNode(node, Optional.empty());
                case 2, 3 ->
                    held.values().stream()
                            .findFirst()
                            .<Command>map(item -> new Command.InterruptWork(
                                    item.id(), item.claimant().orElseThrow(), item.attempt(), Optional.empty()))
                            .orElseGet(Command.Tick::new);
                default -> new Command.ClaimWork(node, Set.of(), 1);
            };
        }

        void check(Command command, Answer answer, String run) {
            switch (command) {
                case Command.ClaimWork claim -> {
                    List<WorkItem> items = ((Answer.Claimed) answer).items();
                    assertThat(items.isEmpty()).as(run).isEqualTo(cordoned.contains(claim.node()));
                    items.forEach(item -> held.put(item.id(), item));
                }
                case Command.CordonNode cordon -> checkCordon(cordon, answer, run);
                case Command.UncordonNode uncordon -> cordoned.remove(uncordon.node());
                case Command.InterruptWork interrupt when answer instanceof Answer.Work -> held.remove(interrupt.id());
                default -> {}
            }
        }

        private void checkCordon(Command.CordonNode cordon, Answer answer, String run) {
            long holds = held.values().stream()
                    .filter(item -> item.claimant().equals(Optional.of(cordon.node())))
                    .count();
            if (cordon.ifIdle() && holds > 0) {
                assertThat(Replica.code(answer)).as(run).isEqualTo(Answer.Code.WRONG_STATE);
                refusedAsBusy++;
            } else {
                assertThat(((Answer.Node) answer).node().held()).as(run).isEqualTo(holds);
                cordoned.add(cordon.node());
            }
        }
    }

    @Test
    void aLimitOrPauseHoldsBackOneTypeOnly() {
        Stream.of("a1", "a2", "a3").forEach(id -> replica.add(id, "a"));
        Stream.of("b1", "b2").forEach(id -> replica.add(id, "b"));
        replica.add("later", "a", "a1");
        replica.ask(new Command.LimitType("a", OptionalLong.of(2)));
        replica.ask(new Command.PauseType("b", true));
        replica.add("c1", "c");
        assertThat(replica.state.longPolls().offers(new Command.ClaimWork("n1", Set.of(), 1)))
                .isEqualTo(3);

        assertThat(replica.claim("n1", 10)).containsExactly("a1", "a2", "c1");
        assertThat(replica.state.work().pending(Set.of("a", "b"))).isZero();
        replica.pass(7);
        TypeCounts a = ((Answer.Types) replica.ask(new Command.CountTypes(Set.of())))
                .types()
                .getFirst();
        assertThat(List.of(a.claimable(), a.notYet(), a.held(), a.oldestMillis()))
                .containsExactly(1L, 1L, 2L, 7_000L);

        replica.ask(new Command.FailWork("a2", "n1", Replica.NOTHING));
        replica.ask(new Command.PauseType("b", false));
        assertThat(replica.claim("n1", 10)).containsExactly("a3", "b1", "b2");
    }

    @Test
    void aSnapshotIsOfVersion3OnlyWhileItHoldsSomethingOfIt() throws IOException {
        replica.writing(EntryKinds.FIRST);
        replica.add("a", "t");
        replica.cordon("n1", "user", FOR_GOOD);
        assertThat(replica.snapshot()[0]).isEqualTo((byte) Formats.CORDONS);
        assertThat(Replica.restored(replica.snapshot()).isCordoned("n1")).isTrue();

        replica.ask(new Command.UncordonNode("n1", Optional.empty()));
        assertThat(replica.snapshot()[0]).isEqualTo((byte) Formats.LEASES);
    }

    @Test
    void aRestoreBringsRulesAndLeavesCordons() throws IOException {
        replica.add("a", "t");
        replica.ask(new Command.PauseType("t", true));
        replica.cordon("n1", "user", FOR_GOOD);
        byte[] backup = Replica.backup(replica.state);
        Replica other = new Replica();
        other.cordon("n2", "user", FOR_GOOD);

        assertThat(other.ask(new Command.RestoreAny(1, 0, true, backup)))
                .as("older voters could not read it")
                .isInstanceOf(Answer.Refusal.class);
        assertThat(other.restore(backup)).isInstanceOf(Answer.Done.class);

        assertThat(other.state.work().cordons.nodes()).containsExactly("n2");
        assertThat(other.claim("n1", 1)).isEmpty();
        other.ask(new Command.PauseType("t", false));
        assertThat(other.claim("n1", 1)).containsExactly("a");
    }
}
