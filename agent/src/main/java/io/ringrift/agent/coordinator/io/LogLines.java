package io.ringrift.agent.coordinator.io;

import io.ringrift.agent.config.ConfigStatus;
import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;

/** The lines that people grep for. Their wording is a promise: change it nowhere. */
public final class LogLines {
    private LogLines() {}

    /** One line and how loud it is. */
    public record Line(Level level, String text) {}

    /** What to say of an event on the node {@code self}. */
    public static Line of(AgentEvent event, String self) {
        return switch (event) {
            case AgentEvent.MemberChanged member -> member(member.nodeId(), member.state(), member.source());
            case AgentEvent.LeaderChanged leader -> leader(leader.leadership(), self);
            case AgentEvent.FallbackChanged fallback -> fallback(fallback);
            case AgentEvent.ConfigChanged config -> config(config.status());
            case AgentEvent.StateHeld held ->
                new Line(Level.INFO, "[Raft] Group " + held.group() + " holds replicated state");
        };
    }

    /** What a failure detector says of a member. */
    public static Line member(String nodeId, MemberState state, Member.Source source) {
        Level level = state == MemberState.FAILED ? Level.WARNING : Level.INFO;
        return new Line(level, "[" + source + "] " + nodeId + " is now " + state);
    }

    private static Line leader(Leadership leadership, String self) {
        if (leadership.leader().isEmpty()) {
            return new Line(Level.INFO, "[Leader] No leader (highest epoch " + leadership.epoch() + ")");
        }
        String leader = leadership.leader().get();
        if (!leader.equals(self)) {
            return new Line(Level.INFO, "[Leader] " + leader + " leads, epoch " + leadership.epoch());
        }
        boolean elected =
                leadership.source().filter(Leadership.Source.BULLY::equals).isPresent();
        // Raft's own line names its term and is written where the term is known.
        return new Line(
                Level.INFO,
                (elected ? "[Bully] Became leader for epoch " : "[Leader] This node acts as leader, epoch ")
                        + leadership.epoch());
    }

    private static Line fallback(AgentEvent.FallbackChanged fallback) {
        String name = "[Fallback] " + fallback.protocol().token();
        if (!fallback.state().active()) {
            return new Line(Level.INFO, name + ": over");
        }
        Level level = fallback.state().byMode() ? Level.INFO : Level.WARNING;
        return new Line(level, name + ": " + fallback.state().reason().orElse("active"));
    }

    private static Line config(ConfigStatus status) {
        return status.refused()
                .map(refusal -> new Line(
                        Level.WARNING,
                        "[Config] " + generation(refusal.generation())
                                + " refused; the previous configuration stays active: "
                                + String.join("; ", refusal.problems())))
                .orElseGet(() -> new Line(Level.INFO, "[Config] " + generation(status.generation()) + " applied"));
    }

    private static String generation(OptionalLong generation) {
        return generation.isPresent() ? "generation " + generation.getAsLong() : "change without a generation";
    }
}
