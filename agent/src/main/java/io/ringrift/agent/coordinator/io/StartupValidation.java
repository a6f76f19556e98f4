package io.ringrift.agent.coordinator.io;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.Token;
import io.ringrift.agent.coordinator.AgentView;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Logs whether SWIM and Raft are off, available or not available, at the start and whenever that or their mode changes.
 * The wording is promised. Not thread-safe.
 */
public final class StartupValidation implements Consumer<AgentView> {
    /** A healthy start can take 11 s of abstention and 10 s to found Raft's group, so a shorter wait is no problem. */
    public static final Duration WARN_AFTER = Duration.ofSeconds(30);

    private static final String PREFIX = "[Startup Validation] ";

    private final System.Logger log;
    private final Consumer<Duration> requestViewAfter;
    private final Protocol swim = new Protocol("SWIM", "membership_mode");
    private final Protocol raft = new Protocol("Raft", "consensus_mode");
    private boolean started;

    private enum State {
        OFF,
        AVAILABLE,
        UNAVAILABLE,
        /** Unavailable, as it should be. */
        IDLE
    }

    private record Status(State state, Token mode) {}

    /** @param requestViewAfter makes sure that another view arrives once this time has passed */
    public StartupValidation(System.Logger log, Consumer<Duration> requestViewAfter) {
        this.log = log;
        this.requestViewAfter = requestViewAfter;
    }

    @Override
    public void accept(AgentView view) {
        AgentConfig config = view.config();
        State swimState = state(view.swim().enabled(), view.swim().available());
        swim.observe(new Status(swimState, config.membershipMode()), view.swim().message(), view.now());
        raft.observe(
                new Status(raftState(view), config.consensusMode()), view.raft().message(), view.now());
        if (!started && config.peers().isEmpty()) {
            log.log(
                    Level.WARNING,
                    "[Startup Validation] No peers are configured, so this is a single-node cluster; set RINGRIFT_PEERS to add peers");
        }
        started = true;
    }

    /** While Bully decides, Raft's leader is known only to the voters. */
    private static State raftState(AgentView view) {
        State state = state(view.raft().enabled(), view.raft().available());
        boolean idle = state == State.UNAVAILABLE
                && view.config().consensusMode() == ConsensusMode.BULLY
                && !view.config().raft().voters().contains(view.nodeId());
        return idle ? State.IDLE : state;
    }

    private static State state(boolean enabled, boolean available) {
        if (!enabled) {
            return State.OFF;
        }
        return available ? State.AVAILABLE : State.UNAVAILABLE;
    }

    private final class Protocol {
        private final String name;
        private final String modeKey;
        private Optional<Status> current = Optional.empty();
        private Optional<Status> logged = Optional.empty();
        private Duration since = Duration.ZERO;

        private Protocol(String name, String modeKey) {
            this.name = name;
            this.modeKey = modeKey;
        }

        private void observe(Status status, Optional<String> reason, Duration now) {
            Optional<Status> observed = Optional.of(status);
            if (!observed.equals(current)) {
                current = observed;
                since = now;
                if (status.state() == State.UNAVAILABLE) {
                    requestViewAfter.accept(WARN_AFTER);
                }
            }
            boolean due =
                    status.state() != State.UNAVAILABLE || now.minus(since).compareTo(WARN_AFTER) >= 0;
            if (due && !observed.equals(logged)) {
                logged = observed;
                write(status, reason);
            }
        }

        private void write(Status status, Optional<String> reason) {
            String start = PREFIX + name + " protocol ";
            String mode = " (" + modeKey + "=" + status.mode().token() + ")";
            switch (status.state()) {
                case OFF -> log.log(Level.INFO, start + "off" + mode);
                case AVAILABLE -> log.log(Level.INFO, start + "available" + mode);
                case UNAVAILABLE ->
                    log.log(
                            Level.WARNING,
                            start + "not available" + mode
                                    + reason.map(why -> ": " + why).orElse(""));
                case IDLE -> {}
            }
        }
    }
}
