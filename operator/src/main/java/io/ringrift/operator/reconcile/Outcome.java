package io.ringrift.operator.reconcile;

import java.time.Duration;
import java.util.Optional;

/**
 * What came of the act step.
 *
 * @param pods empty if the pods were left alone, because an answer of the API server or of an agent is outstanding
 * @param nextMove when leadership may have to move because of its workload
 */
record Outcome(ObjectActor.Result objects, Optional<PodActor.Result> pods, Optional<Duration> nextMove) {}
