package io.ringrift.client;

import io.ringrift.agent.succession.Succession.Answer;
import java.time.Duration;

/** Gives the election simulation the Java client's own rules, which are not public. */
public final class SimulatedTenure {
    private final Tenure tenure;

    public SimulatedTenure(Duration grace) {
        tenure = new Tenure(grace, false);
    }

    public void heard(Answer answer, Duration made, Duration now) {
        Leader leader = Leader.of(Json.object().put("epoch", answer.epoch()).put("is_self", answer.leads()));
        tenure.heard(leader, answer.sinceEpoch(), answer.mayStart(), made.toNanos(), now.toNanos());
    }

    public boolean mayRun(Duration now) {
        return tenure.epoch(now.toNanos()).isPresent();
    }

    public boolean isSuperseded() {
        return tenure.isSuperseded();
    }
}
