package io.ringrift.agent.state.backup;

/** Runs the slow steps of a restore. Others may read the state meanwhile, so a step must change nothing that they see. */
public interface SlowSteps {
    /** For a state that only one thread uses. */
    SlowSteps DIRECT = Step::run;

    <T, E extends Exception> T run(Step<T, E> step) throws E;

    @FunctionalInterface
    interface Step<T, E extends Exception> {
        T run() throws E;
    }
}
