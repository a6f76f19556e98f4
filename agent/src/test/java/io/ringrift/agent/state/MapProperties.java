package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.EndCursor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A submitter that collects in order gets every result, whatever the workers and other users do. */
class MapProperties {
    private static final int ITEMS = 200;
    private static final long LIMIT = 1 << 20;

    @Property(tries = 40)
    void noResultIsLostAndNothingStandsStill(@ForAll long seed) {
        new Run(new Random(seed)).run();
    }

    private static final class Run {
        private final SweepReplica queue = new SweepReplica();
        private final Random random;
        private final int largest;
        private final List<WorkItem> running = new ArrayList<>();
        private final Set<String> ended = new HashSet<>();
        private EndCursor cursor = EndCursor.START;
        private int submitted;
        private int collected;

        Run(Random random) {
            this.random = random;
            this.largest = 1 + random.nextInt(60_000);
            queue.ask(new Command.LimitState(LIMIT));
        }

        void run() {
            int workers = 1 + random.nextInt(40);
            int window = 1 + random.nextInt(ITEMS);
            for (int step = 0; collected < ITEMS; step++) {
                assertThat(step).as("steps, with %d collected", collected).isLessThan(100_000);
                int choice = random.nextInt(40);
                if (choice < 10 && submitted < Math.min(ITEMS, collected + window)) {
                    submit();
                } else if (choice < 24 && running.size() < workers) {
                    queue.start("w", "map").ifPresent(running::add);
                } else if (choice < 38 && !running.isEmpty()) {
                    report(running.get(random.nextInt(running.size())));
                } else if (choice == 38) {
                    flood(step);
                } else if (choice == 39) {
                    collect();
                }
                assertThat(queue.replica.state.bytes()).isLessThan(LIMIT * 5 / 4);
            }
        }

        private void submit() {
            NewWork work = SweepReplica.work("map-" + submitted, "map", SweepReplica.HOUR);
            if (queue.ask(new QueueCommands.Submit(List.of(work), false)) instanceof QueueAnswers.Submitted) {
                submitted++;
            }
        }

        /** The item that the submitter waits for is the slowest. */
        private void report(WorkItem item) {
            if (item.id().equals("map-" + collected) && random.nextInt(4) > 0) {
                return;
            }
            if (random.nextInt(10) == 0) {
                queue.fail(item, json("1"), true);
            } else {
                assertThat(queue.complete(item, random.nextInt(largest))).isInstanceOf(Answer.Work.class);
            }
            running.remove(item);
        }

        private void flood(int step) {
            queue.ask(new Command.AddWork(List.of(SweepReplica.work("flood-" + step, "flood"))));
            queue.start("w", "flood").ifPresent(item -> queue.complete(item, 100_000));
        }

        private void collect() {
            QueueAnswers.Ended page = queue.ended("map-", cursor, 1_000);
            assertThat(page.missed()).isFalse();
            page.items()
                    .forEach(item -> assertThat(ended.add(item.id()))
                            .as("%s came once", item.id())
                            .isTrue());
            cursor = page.cursor();
            while (ended.contains("map-" + collected)) {
                assertThat(queue.bulk(Action.ACKNOWLEDGE, List.of("map-" + collected++))
                                .changed())
                        .isEqualTo(1);
            }
        }
    }
}
