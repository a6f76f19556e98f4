package io.ringrift.operator.drill;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What this operator has heard from the agents during the current drill. The times are those of the answers, which are
 * more exact than that of a reconciliation.
 *
 * @param crashed when the leader's agent agreed to crash
 * @param elected when an agent's event last told of a new leader
 * @param read when a read of the replicated state first succeeded
 * @param interrupted how long the agent that led at the start has been without a leader since; empty if unknown
 */
@RecordBuilder
public record ProbeResults(
        Optional<Instant> crashed, Optional<Instant> elected, Optional<Instant> read, Optional<Duration> interrupted)
        implements ProbeResultsBuilder.With {
    public static final ProbeResults NONE =
            new ProbeResults(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
}
