package io.ringrift.agent.membership;

import java.util.List;
import java.util.Optional;

/** A SWIM that does not run, for whoever looks at what is beside it alone. */
public final class SwimOff implements FailureDetector {
    @Override
    public Optional<String> unavailable() {
        return Optional.of("SWIM is off");
    }

    @Override
    public long version() {
        return 0;
    }

    @Override
    public List<Verdict> verdicts() {
        return List.of();
    }
}
