package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands.Action;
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

/** Late readers get every result of work that is larger than its room, whatever else was left behind. */
class UnreadResultsProperties {
    private static final long LIMIT = Budget.MAX_BYTES / 16;
    private static final int LARGEST = (1 << 20) / 16;
    private static final int ITEMS = 120;

    private enum Style {
        HELD_SINGLE,
        SWEEP,
        EXPLICIT_SWEEP
    }

    @Property(tries = 40)
    void everyResultArrivesWithinItsRoomAndASnapshotChangesNothing(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        Cluster cluster = new Cluster(random);
        for (int abandoned = random.nextInt(3); abandoned > 0; abandoned--) {
            cluster.submit("gone" + abandoned);
        }
        List<String> ids = cluster.submit("wanted");
        cluster.slow = ids.getFirst();
        for (int round = random.nextInt(60); round > 0; round--) {
            cluster.work();
        }
        cluster.beginCopy();

        cluster.collect(ids, random.nextBoolean());

        assertThat(cluster.queue.copy.orElseThrow().snapshot()).isEqualTo(cluster.queue.replica.snapshot());
    }

    private static final class Cluster {
        private final SweepReplica queue = new SweepReplica();
        private final List<WorkItem> running = new ArrayList<>();
        private final Map<String, Integer> sizes = new HashMap<>();
        private final Random random;
        private final int slots;
        private String slow = "";
        private int rounds;

        Cluster(Random random) {
            this.random = random;
            this.slots = 1 + random.nextInt(40);
            queue.ask(new Command.LimitState(LIMIT));
        }

        List<String> submit(String name) {
            Style style = List.of(Style.values()).get(random.nextInt(Style.values().length));
            List<String> ids = new ArrayList<>();
            for (int number = 1; number <= ITEMS; number++) {
                String id = name + "-" + number;
                Command.NewWork work = SweepReplica.work(id, name, 72 * SweepReplica.HOUR);
                SweepCommands.Submit sweep =
                        RecordedSweeps.submit(name, number, number, 0, true).withReading(false);
                Command command = switch (style) {
                    case HELD_SINGLE -> new Command.AddWork(List.of(work));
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

        /** A reader takes the results in their order, or as they come. */
        void collect(List<String> ids, boolean inOrder) {
            List<String> missing = new ArrayList<>(ids);
            for (int idle = 0; !missing.isEmpty(); idle++) {
                assertThat(idle).as("rounds of waiting for %s", missing).isLessThan(300);
                work();
                List<String> ready = inOrder
                        ? missing.stream().takeWhile(this::isFinished).toList()
                        : missing.stream().filter(this::isFinished).toList();
                for (String id : ready) {
                    assertThat(queue.get(id).outcome()).hasSize(sizes.get(id) + 2);
                    queue.bulk(Action.ACKNOWLEDGE, List.of(id));
                    missing.remove(id);
                    idle = 0;
                }
            }
        }

        private boolean isFinished(String id) {
            return queue.replica.state.work().find(id).orElseThrow().status().isFinished();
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
            assertThat(queue.replica.state.bytes()).isLessThan(LIMIT);
            // Jobs that are running when their group begins to wait still report.
            assertThat(queue.replica
                            .state
                            .work()
                            .archived()
                            .index()
                            .pinned
                            .all()
                            .values())
                    .allMatch(group -> group.usage().bytes() < LIMIT + (long) slots * LARGEST);
        }

        /** The first item is the slowest, and some are interrupted. */
        private boolean isOver(WorkItem item) {
            queue.ask(new Command.HeartbeatWork(item.id(), "w", OptionalInt.empty(), Optional.empty()));
            if (item.id().equals(slow) && rounds < 80) {
                return false;
            }
            if (random.nextInt(20) == 0) {
                queue.ask(new Command.InterruptWork(item.id(), "w", item.attempt(), Optional.empty()));
                return true;
            }
            assertThat(queue.complete(item, sizes.get(item.id()))).isInstanceOf(Answer.Work.class);
            return true;
        }
    }
}
