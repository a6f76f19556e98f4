package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.BullyQuorum;
import io.ringrift.agent.coordinator.Message.Body;
import io.ringrift.agent.coordinator.SendQueue;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.election.bully.Bully;
import io.ringrift.agent.election.bully.BullyEffect;
import io.ringrift.agent.election.bully.BullyMessage;
import io.ringrift.agent.election.bully.BullyStatus;
import io.ringrift.agent.election.bully.Electorate;
import io.ringrift.agent.election.bully.Priorities;
import io.ringrift.agent.election.bully.Remembered;
import io.ringrift.agent.membership.Identity;
import io.ringrift.agent.membership.pacing.ConnectionPacer;
import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Bully with its send queue on a {@link BudgetedNetwork}, without membership: a thousand member tables with a thousand
 * members each would not fit into a test. Everybody is believed to be alive, and no connection is open at first.
 */
final class LargeElection {
    static final long FORMER_EPOCH = 2;

    private static final Duration TIMEOUT = Duration.ofMillis(1_800);
    private static final Duration DISK_WRITE = Duration.ofMillis(10);

    final Simulation clock;
    final BudgetedNetwork network;

    /** The requests that are no heartbeats. */
    long electionRequests;

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Node> byId = new HashMap<>();
    private final Map<Long, String> leaderOfEpoch = new HashMap<>();

    /** The last of the nodes ranks highest. */
    LargeElection(long seed, int size, double cores, double coresPerNode) {
        clock = new Simulation(seed, 0);
        network = new BudgetedNetwork(clock, size, cores, coresPerNode);
        for (int index = 0; index < size; index++) {
            Node node = new Node(index);
            nodes.add(node);
            byId.put(node.id, node);
        }
        // Past the abstention of a new run.
        clock.runFor(Bully.LEASE.plus(Bully.MARGIN));
    }

    /** Has all nodes that are not lost take part from this moment on, and returns how long they need to agree. */
    Duration elect(Duration longest) {
        Set<String> ids = Set.copyOf(byId.keySet());
        Electorate electorate = new Electorate(ids, 0, true, ids, Set.of());
        for (Node node : living()) {
            node.bully.electorate(electorate, clock.now());
            node.apply(List.of());
        }
        return clock.runUntil(
                () -> named().size() == 1 && named().iterator().next().leader().isPresent(), longest);
    }

    /** Whom the living nodes take for the leader. */
    Set<Leadership> named() {
        return living().stream().map(node -> node.bully.leadership(clock.now())).collect(Collectors.toSet());
    }

    private List<Node> living() {
        return nodes.stream().filter(node -> !network.isLost.test(node.index)).toList();
    }

    private final class Node {
        private final int index;
        private final String id;
        private final Bully bully;
        private final ConnectionPacer pacer = new ConnectionPacer();
        private final SendQueue queue = new SendQueue(pacer);
        private final Map<Long, Consumer<BullyMessage>> exchanges = new HashMap<>();
        private long lastExchange;
        private Duration timerAt = Duration.ZERO;

        private Node(int index) {
            this.index = index;
            this.id = "node-%04d".formatted(index);
            bully = new Bully(
                    new Identity(id, index, 1), new Remembered(FORMER_EPOCH, true), clock.random.split(), clock.now());
            bully.configure(Priorities.DEFAULT, BullyQuorum.MAJORITY, 0);
        }

        private void apply(List<BullyEffect> effects) {
            Duration now = clock.now();
            pacer.update(nodes.size() - 1, nodes.size() - 1, now);
            effects.forEach(this::carryOut);
            if (bully.nextDeadline().compareTo(now) <= 0) {
                bully.tick(now).forEach(this::carryOut);
            }
            queue.release(bully::isAsking, this::send, now);
            if (bully.leaseEnd(now).isPresent()) {
                assertThat(leaderOfEpoch.computeIfAbsent(bully.status().leads(), epoch -> id))
                        .isEqualTo(id);
            }
            schedule(Durations.min(bully.nextDeadline(), queue.nextDeadline().orElse(bully.nextDeadline())));
        }

        private void schedule(Duration at) {
            if (at.equals(timerAt)) {
                return;
            }
            timerAt = at;
            clock.after(Durations.max(at.minus(clock.now()), Duration.ofMillis(1)), () -> {
                if (at.equals(timerAt)) {
                    timerAt = Duration.ZERO;
                    network.run(index, Duration.ZERO, () -> apply(List.of()));
                }
            });
        }

        private void carryOut(BullyEffect effect) {
            switch (effect) {
                case BullyEffect.Send(String to, BullyMessage message) -> queue.add(to, new Body.Bully(message));
                case BullyEffect.Reply(long exchange, BullyMessage message) ->
                    exchanges.remove(exchange).accept(message);
                case BullyEffect.Persist(Remembered promise) ->
                    clock.after(DISK_WRITE, () -> apply(bully.persisted(promise.epoch(), true, clock.now())));
            }
        }

        private void send(String nodeId, Body body) {
            BullyMessage request = ((Body.Bully) body).message();
            electionRequests += request instanceof BullyMessage.Heartbeat ? 0 : 1;
            Node to = byId.get(nodeId);
            BullyStatus status = bully.status();
            Duration lateAfter = clock.now().plus(TIMEOUT);
            network.request(
                    index,
                    to.index,
                    SendQueue.CONNECTION_TIMEOUT,
                    reply -> to.serve(this, status, request, lateAfter, reply),
                    () -> {
                        pacer.failed(nodeId, clock.now());
                        apply(List.of());
                    });
        }

        private void serve(
                Node asker, BullyStatus status, BullyMessage request, Duration lateAfter, Consumer<Runnable> reply) {
            if (request instanceof BullyMessage.StepDown) {
                reply.accept(() -> asker.answeredBy(this));
            } else {
                exchanges.put(++lastExchange, answer -> {
                    BullyStatus own = bully.status();
                    reply.accept(() -> {
                        if (clock.now().compareTo(lateAfter) <= 0) {
                            asker.receive(this, own, 0, answer);
                        }
                        asker.answeredBy(this);
                    });
                });
            }
            receive(asker, status, lastExchange, request);
        }

        private void answeredBy(Node other) {
            pacer.answered(other.id, clock.now());
            apply(List.of());
        }

        private void receive(Node from, BullyStatus status, long exchange, BullyMessage message) {
            List<BullyEffect> effects = new ArrayList<>(bully.heard(from.id, from.index, status, true, clock.now()));
            effects.addAll(bully.receive(from.id, from.index, exchange, message, clock.now()));
            apply(effects);
        }
    }
}
