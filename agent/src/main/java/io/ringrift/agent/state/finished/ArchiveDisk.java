package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.codec.Decoder;
import java.io.IOException;
import java.util.Collection;

/** Where the rows of finished items go. This one keeps them in the heap; a voter has one with files. */
public interface ArchiveDisk {
    ArchiveDisk NONE = new ArchiveDisk() {};

    /** Begins to move a complete batch from the heap into a file. It does not block. */
    default void write(RowBatch batch) {}

    /** Returns a file that a snapshot names, without reading it. */
    default RowSource open(long file) throws IOException {
        throw Decoder.malformed("finished work in a file, which only a voter's own snapshot can name");
    }

    /** The bytes of finished work that this disk has room for. */
    default long roomBytes() {
        return 0;
    }

    /** Keeps the files of these rows for a while, even if the state no longer needs them. */
    default void keep(Collection<? extends RowSource> sources) {}

    /** Whether no other voter applies the log, so that a command may fail here for an unreadable row. */
    default boolean isOnlyCopy() {
        return true;
    }
}
