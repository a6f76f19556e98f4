package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.WorkItem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Late readers get every result of work that is several times the state's size, whatever else was left behind. */
class UnreadResultsProperties {
    private static final long LIMIT = Budget.MAX_BYTES / 16;
    private static final int LARGEST = (1 << 20) / 16;
    private static final int ITEMS = 120;

    private enum Style {
        SINGLE,
        SWEEP,
        EXPLICIT_SWEEP
    }

    @Property(tries = 40)
    void everyResultArrivesWithinTheMemoryAndASnapshotChangesNothing(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        Cluster cluster = new Cluster(random);
        for (int abandoned = random.nextInt(3); abandoned > 0; abandoned--) {
            cluster.submit("gone" + abandoned);
        }
        List<String> ids = cluster.submit("wanted");
        boolean inOrder = random.nextBoolean();
        if (!inOrder) {
            Collections.shuffle(ids, random);
        }
        cluster.slow = ids.getFirst();
        for (int round = random.nextInt(60); round > 0; round--) {
            cluster.work();
        }
        cluster.beginCopy();

        for (String id : ids) {
            assertThat(cluster.await(id, inOrder).outcome()).hasSize(cluster.sizes.get(id) + 2);
            cluster.queue.bulk(Action.ACKNOWLEDGE, List.of(id));
        }

        assertThat(cluster.queue.copy.orElseThrow().snapshot()).isEqualTo(cluster.queue.replica.snapshot());
    }

    private static final class Cluster {
        private final SweepReplica queue = SweepReplica.keepingResults();
        private final List<WorkItem> running = new ArrayList<>();
        private final Map<String, Integer> sizes = new HashMap<>();
        private final Random random;
        private final int slots;
        private String slow = "";
        private int rounds;

        /** Whether the latest submission has an explicit hold, whose collector sends heartbeats. */
        private boolean isExplicit;

        Cluster(Random random) {
            this.random = random;
            this.slots = 1 + random.nextInt(40);
            queue.ask(new Command.LimitState(LIMIT));
        }

        List<String> submit(String name) {
            Style style = List.of(Style.values()).get(random.nextInt(Style.values().length));
            isExplicit = style == Style.EXPLICIT_SWEEP;
            List<String> ids = new ArrayList<>();
            for (int number = 1; number <= ITEMS; number++) {
                String id = name + "-" + number;
                Command.NewWork work = UnreadResultsTest.heldByDefault(id, name, random.nextInt(2), List.of());
                SweepCommands.Submit sweep =
                        RecordedSweeps.submit(name, number, number, 0, true).withReading(false);
                Command command = switch (style) {
                    case SINGLE -> new Command.AddWork(List.of(work));
                    case SWEEP -> sweep.withTemplate(UnreadResultsTest.heldByDefault("", name, 1, List.of()));
                    case EXPLICIT_SWEEP -> sweep;
                };
                assertThat(queue.ask(command)).isNotInstanceOf(Answer.Refusal.class);
                sizes.put(id, random.nextInt(4) == 0 ? 1_100 : random.nextInt(1_100, LARGEST));
                ids.add(id);
            }
            return ids;
        }

        void beginCopy() throws IOException {
            Replica copy = new Replica();
            copy.state.readSnapshot(new ByteArrayInputStream(queue.replica.snapshot())::read);
            queue.copy = Optional.of(copy);
        }

        /** A reader in order needs to tell nobody what it waits for, unless others have taken the room. */
        WorkItem await(String id, boolean inOrder) {
            for (int round = 0; !queue.get(id).status().isFinished(); round++) {
                assertThat(round).as("rounds of waiting for %s", id).isLessThan(300);
                if (!inOrder || sizes.size() > ITEMS) {
                    queue.bulk(Action.AWAIT, List.of(id));
                }
                if (isExplicit) {
                    queue.ask(new SweepCommands.Heartbeat("wanted", Scope.ALL));
                }
                work();
            }
            return queue.get(id);
        }

        void work() {
            rounds++;
            queue.replica.now += 3_000;
            Collections.shuffle(running, random);
            running.removeIf(this::isOver);
            if (running.size() < slots) {
                Answer.Claimed claimed =
                        (Answer.Claimed) queue.ask(new Command.ClaimWork("w", Set.of(), slots - running.size()));
                claimed.items().forEach(item -> queue.ask(new Command.StartWork(item.id(), "w")));
                running.addAll(claimed.items());
            }
            assertThat(queue.replica.state.bytes()).isLessThan(LIMIT + LIMIT / 4);
        }

        /** Every item has a single attempt, so a return that costs one fails it. */
        private boolean isOver(WorkItem item) {
            queue.ask(new Command.HeartbeatWork(item.id(), "w", OptionalInt.empty(), Optional.empty()));
            if (item.id().equals(slow) && rounds < 80) {
                return false;
            }
            if (random.nextInt(20) == 0) {
                queue.ask(new Command.InterruptWork(item.id(), "w", item.attempt(), Optional.empty()));
                return true;
            }
            return !(queue.complete(item, sizes.get(item.id())) instanceof Answer.Refusal refusal
                    && refusal.code() == Answer.Code.LIMIT_EXCEEDED);
        }
    }
}
