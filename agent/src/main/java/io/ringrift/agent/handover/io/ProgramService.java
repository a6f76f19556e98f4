package io.ringrift.agent.handover.io;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.handover.Candidates;
import io.ringrift.agent.handover.Handover;
import io.ringrift.agent.handover.Programs;
import io.ringrift.agent.handover.Renewal;
import io.ringrift.agent.handover.TaskEnd;
import io.ringrift.agent.peers.MessageAttachment;
import io.ringrift.agent.succession.io.MemberMessenger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs {@link Programs}: feeds it requests, closed connections and reports, and carries out its handovers. Thread-safe. */
public final class ProgramService implements MessageAttachment {
    public static final String OFFER_PATH = "/cluster/offer";

    private static final long TICK_MILLIS = 100;

    private final System.Logger log = System.getLogger(ProgramService.class.getName());
    private final Context rest;
    private final Supplier<AgentView> view;
    private final Supplier<Duration> clock;
    private final MemberMessenger messenger;
    private final Function<String, Future<AgentView>> transfer;
    private final Programs programs = new Programs();

    /** Those that have a listener. Some never complete, so they are held weakly. */
    private final Set<Future<Void>> connections = Collections.newSetFromMap(new WeakHashMap<>());

    private boolean isHandingOver;

    /**
     * @param rest the context on which requests are answered
     * @param transfer hands over to a member, and gives the view after that
     */
    public ProgramService(
            Context rest,
            Supplier<AgentView> view,
            Supplier<Duration> clock,
            MemberMessenger messenger,
            Function<String, Future<AgentView>> transfer) {
        this.rest = rest;
        this.view = view;
        this.clock = clock;
        this.messenger = messenger;
        this.transfer = transfer;
    }

    public void start() {
        rest.runOnContext(_ -> rest.owner().setPeriodic(TICK_MILLIS, _ -> tick()));
    }

    /** @param gone completes when the client has closed its connection */
    public synchronized void renewed(String task, Optional<String> name, boolean failing, Future<Void> gone) {
        programs.renewed(new Renewal(task, name, failing, gone), clock.get());
        if (connections.add(gone)) {
            gone.onComplete(_ -> closed(gone));
        }
    }

    private synchronized void closed(Future<Void> connection) {
        connections.remove(connection);
        programs.closed(connection, clock.get());
    }

    public synchronized void released(String task, TaskEnd end) {
        programs.released(task, end, clock.get());
    }

    public synchronized void polled() {
        AgentView now = view.get();
        programs.polled(now.leadership().isHeldBy(now.nodeId()), clock.get());
    }

    /** The fields of {@code lead} in the status that describe the programs. */
    public synchronized JsonObject status() {
        Duration now = clock.get();
        return JsonObject.of("program", programs.summary(now), "tasks", programs.alive(now));
    }

    /** Takes the leader's offer, and returns the answer. */
    public synchronized JsonObject offered(JsonObject offer) {
        programs.offered(ProgramJson.attempts(offer), clock.get());
        return addTo(new JsonObject());
    }

    @Override
    public synchronized JsonObject addTo(JsonObject message) {
        return ProgramJson.put(message, programs.report(clock.get()));
    }

    @Override
    public synchronized void readFrom(String sender, JsonObject message, Duration now) {
        programs.heard(sender, ProgramJson.report(message), now);
    }

    public synchronized List<Fault> faults() {
        String self = view.get().nodeId();
        return programs.stoppedCode().stream()
                .map(cause -> new Fault(
                        Fault.Kind.LEADER_CODE_STOPPED,
                        self,
                        Optional.empty(),
                        "The leader's code does not run: " + self + " leads, but " + cause.words()
                                + ". Look at the logs of your programs."))
                .toList();
    }

    private synchronized void tick() {
        plan().filter(_ -> !isHandingOver).ifPresent(handover -> {
            isHandingOver = true;
            messenger
                    .post(handover.to(), OFFER_PATH, ProgramJson.offer(handover.attempts()))
                    .onComplete(answer -> rest.runOnContext(_ -> confirm(handover, answer)));
        });
    }

    private synchronized void confirm(Handover offered, AsyncResult<JsonObject> answer) {
        String to = offered.to();
        if (answer.succeeded()) {
            readFrom(to, answer.result(), clock.get());
        } else {
            log.log(
                    Level.INFO,
                    "[Agent] {0} cannot take over: {1}",
                    to,
                    answer.cause().getMessage());
            programs.declined(to, clock.get());
        }
        isHandingOver = plan().filter(handover -> handover.to().equals(to)).isPresent();
        if (isHandingOver) {
            log.log(
                    Level.INFO,
                    "[Agent] The leader hands over to {0}, because {1}",
                    to,
                    offered.cause().words());
            transfer.apply(to).onComplete((after, failure) -> finish(to, failure == null ? after : view.get()));
        }
    }

    private synchronized void finish(String to, AgentView after) {
        isHandingOver = false;
        if (!after.leadership().isHeldBy(to)) {
            log.log(Level.WARNING, "[Agent] {0} did not take over, so the leader''s code may still run nowhere", to);
            programs.notElected(to, clock.get());
        }
    }

    private Optional<Handover> plan() {
        return programs.tick(Candidates.of(view.get()), clock.get());
    }
}
