package io.ringrift.agent.sim;

import io.ringrift.agent.election.Epochs;
import io.ringrift.agent.election.Leadership;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What holds at every moment, whatever fails. */
final class Safety {
    /** A lease, on the slowest clock. */
    private static final Duration LEASE = Duration.ofMillis(10_400);

    private final Simulation simulation;
    private final boolean leavesBehind;
    private final Map<Long, String> leaderOfEpoch = new HashMap<>();
    private final NavigableMap<Long, Long> actorOfEpoch = new TreeMap<>();
    private final Map<String, Long> acceptedBy = new HashMap<>();
    private final Map<String, Map<String, Duration>> lastContacts = new HashMap<>();
    /** In which anybody acted. */
    private long highestEpoch;

    Safety(Simulation simulation) {
        this(simulation, false);
    }

    /** @param leavesBehind a leader may be left behind in another mode, so two may act, under epochs of their own */
    Safety(Simulation simulation, boolean leavesBehind) {
        this.simulation = simulation;
        this.leavesBehind = leavesBehind;
    }

    void check(Simulation.Node touched) {
        if (touched.leads() > 0) {
            noteLeader(touched, touched.leads());
        }
        Simulation.Node actor = null;
        for (Simulation.Node node : simulation.nodes) {
            noteContacts(node);
            if (node.acts() > 0) {
                Simulation.Node other = actor;
                require(other == null || leavesBehind, () -> "two may act: " + describe(other) + ", " + describe(node));
                actor = node;
                checkActor(actor);
            }
        }
        checkAccepted(touched);
    }

    /** Notes who reaches whom until now: since the last event of any node nothing has changed that. */
    void beforeFault() {
        simulation.nodes.forEach(this::noteContacts);
    }

    /** The file is gone, and with it what the node remembers of earlier epochs. */
    void forget(Simulation.Node node) {
        acceptedBy.remove(node.id);
    }

    private void noteLeader(Simulation.Node leader, long epoch) {
        String run = leader.id + "/" + leader.instance;
        String other = leaderOfEpoch.putIfAbsent(epoch, run);
        require(other == null || other.equals(run), () -> "epoch " + epoch + " had " + other + " and now " + run);
    }

    private void checkActor(Simulation.Node actor) {
        long epoch = actor.acts();
        noteLeader(actor, epoch);
        require(
                epoch >= highestEpoch || leavesBehind,
                () -> actor.id + " acts in epoch " + epoch + " after " + highestEpoch);
        highestEpoch = epoch;
        checkUnbroken(actor, epoch);
        boolean byRaft = Epochs.isOfRaft(epoch);
        require(
                byRaft || reachedMajority(actor),
                () -> actor.id + " leads without a majority; its last contacts are " + lastContacts.get(actor.id));
    }

    /** No other run has acted under an epoch that the actor's unbroken leadership spans. */
    private void checkUnbroken(Simulation.Node actor, long epoch) {
        actorOfEpoch.put(epoch, actor.instance);
        long since = actor.sinceEpoch();
        require(
                since == 0
                        || since >= epoch
                        || actorOfEpoch.subMap(since, epoch).values().stream().allMatch(run -> run == actor.instance),
                () -> describe(actor) + " has not led without a break since epoch " + since);
    }

    /** Each member grants its own lease, so they need not be reachable at the same time. */
    private boolean reachedMajority(Simulation.Node node) {
        Duration since = simulation.now().minus(LEASE);
        long reached = lastContacts.get(node.id).values().stream()
                .filter(contact -> contact.compareTo(since) >= 0)
                .count();
        return reached > simulation.nodes.size() / 2;
    }

    private void checkAccepted(Simulation.Node node) {
        Leadership leadership = node.leadership();
        if (leadership.leader().isEmpty()) {
            return;
        }
        long before = acceptedBy.getOrDefault(node.id, 0L);
        require(leadership.epoch() >= before, () -> node.id + " accepts " + leadership + " after epoch " + before);
        acceptedBy.put(node.id, leadership.epoch());
        String run = leaderOfEpoch.get(leadership.epoch());
        require(
                run != null && run.startsWith(leadership.leader().get() + "/"),
                () -> node.id + " follows " + leadership + " but " + run + " leads in that epoch");
    }

    private void noteContacts(Simulation.Node node) {
        Map<String, Duration> contacts = lastContacts.computeIfAbsent(node.id, id -> new HashMap<>());
        Duration now = simulation.now();
        for (Simulation.Node other : simulation.nodes) {
            if (other.runs() && simulation.connected(node, other)) {
                contacts.put(other.id, now);
            }
        }
    }

    private void require(boolean holds, java.util.function.Supplier<String> what) {
        if (!holds) {
            throw new AssertionError("seed " + simulation.seed + " at " + simulation.now() + ": " + what.get());
        }
    }

    private static String describe(Simulation.Node actor) {
        return actor.id + " in epoch " + actor.acts();
    }
}
