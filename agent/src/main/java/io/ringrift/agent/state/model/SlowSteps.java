package io.ringrift.agent.state.model;

/** Runs the slow steps of an entry, such as a restore or a read from the disk. Others may read the state meanwhile, so a step must change nothing that they see. */
public interface SlowSteps {
    /** For a state that only one thread uses. */
    SlowSteps DIRECT = Step::run;

    <T, E extends Exception> T run(Step<T, E> step) throws E;

    @FunctionalInterface
    interface Step<T, E extends Exception> {
        T run() throws E;
    }
}
