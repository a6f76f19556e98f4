package io.ringrift.agent.state;

import static io.ringrift.agent.state.RecordedSweeps.TYPE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.WorkItem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Submitters of any weight come, read in order, and die, in a state of a sixteenth of the usual size. */
class SweepRoomProperties {
    private static final long LIMIT = Budget.MAX_BYTES / 16;
    private static final int[] WEIGHTS = {0, 2_000, 17_000, 56_000};
    private static final int ITEMS = 60;

    @Property(tries = 12)
    void othersKeepTheirRoomAndEveryReaderEnds(@ForAll long seed) throws IOException {
        Cluster cluster = new Cluster(new Random(seed));
        for (int abandoned = cluster.random.nextInt(9); abandoned > 0; abandoned--) {
            // A later run of the same script puts its holds back.
            String name = "gone" + cluster.random.nextInt(6);
            cluster.run(name, cluster.random.nextInt(ITEMS));
            cluster.replica.now += SweepLimits.CURRENT.readerMillis();
            for (int round = 0; round < ITEMS; round++) {
                cluster.work();
            }
            cluster.report();
            cluster.requireRoomForOthers();
        }
        cluster.run("last", ITEMS);

        assertThat(RecordedSweeps.progress(cluster.replica, "last").submitted()).isEqualTo(ITEMS);
        Replica copy = new Replica();
        copy.state.readSnapshot(new ByteArrayInputStream(cluster.replica.snapshot())::read);
        copy.now = cluster.replica.now;
        for (Command command : List.of(
                new SweepCommands.Search("", Scope.ALL, 100),
                RecordedSweeps.submit("gone1", 1, ITEMS, 0, true),
                new Command.ClaimWork("w", Set.of(), 9))) {
            assertThat(copy.ask(command).encode())
                    .isEqualTo(cluster.replica.ask(command).encode());
        }
    }

    private static final class Cluster {
        private final SweepReplica queue = new SweepReplica();
        private final Replica replica = queue.replica;
        private final List<WorkItem> running = new ArrayList<>();
        private final Map<String, int[]> weights = new HashMap<>();
        private final Random random;
        private final int slots;

        Cluster(Random random) {
            this.random = random;
            this.slots = 1 + random.nextInt(40);
            queue.ask(new Command.LimitState(LIMIT));
        }

        /** Reads in order until it has so many results. It keeps what it has seen, and submits again what it missed. */
        void run(String name, int wanted) {
            int configBytes = weights.computeIfAbsent(name, any -> new int[] {weight(), weight()})[0];
            Set<Long> seen = new HashSet<>();
            long next = 1;
            for (int round = 0; next <= wanted; round++) {
                assertThat(round)
                        .as("rounds until %s has %d results; it waits for %d", name, wanted, next)
                        .isLessThan(10 * ITEMS);
                replica.now += 100;
                queue.ask(RecordedSweeps.submit(name, 1, 0, 0, true));
                for (long number = next; number <= ITEMS; number++) {
                    boolean isMissing = round == 0 || !(seen.contains(number) || queue.has(name + "-" + number));
                    if (isMissing
                            && queue.ask(RecordedSweeps.submit(name, number, number, configBytes, true))
                                    instanceof Answer.Refusal) {
                        break;
                    }
                }
                work();
                LongStream.rangeClosed(next, ITEMS)
                        .filter(number -> replica.state
                                .work()
                                .find(name + "-" + number)
                                .filter(item -> item.status().isFinished())
                                .isPresent())
                        .forEach(seen::add);
                for (; seen.contains(next) && next <= wanted; next++) {
                    queue.bulk(Action.ACKNOWLEDGE, List.of(name + "-" + next));
                }
            }
        }

        void work() {
            report();
            while (running.size() < slots
                    && queue.start("w", TYPE).filter(running::add).isPresent()) {
                Collections.shuffle(running, random);
            }
        }

        void report() {
            for (WorkItem item : running) {
                assertThat(queue.complete(item, weights.get(item.sweep())[1])).isInstanceOf(Answer.Work.class);
            }
            running.clear();
        }

        void requireRoomForOthers() {
            Command.NewWork large = new Command.NewWork(
                    Optional.of("plain"), "other", SweepReplica.document((int) (LIMIT / 16)), 50, 1, 1_000);
            assertThat(queue.ask(new Command.AddWork(List.of(large)))).isInstanceOf(Answer.Added.class);
            assertThat(queue.complete(queue.start("w", "other").orElseThrow(), 0))
                    .isInstanceOf(Answer.Work.class);
            queue.ask(new Command.DeleteWork("plain"));
        }

        private int weight() {
            return WEIGHTS[random.nextInt(WEIGHTS.length)];
        }
    }
}
