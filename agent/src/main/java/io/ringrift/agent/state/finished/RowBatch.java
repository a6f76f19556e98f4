package io.ringrift.agent.state.finished;

/** Says where some rows are. Many items share it, so their rows move without a change of the state or its lock. */
public final class RowBatch {
    private volatile RowSource source;

    RowBatch(RowSource source) {
        this.source = source;
    }

    public RowSource source() {
        return source;
    }

    /** The new place must have every row that an item still refers to. */
    public void moveTo(RowSource other) {
        source = other;
    }
}
