package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.WorkSummary;

/** What finished work takes, or may take: on the disk, and for its index in the heap. */
public record Usage(long bytes, long indexBytes) {
    public static final Usage NONE = new Usage(0, 0);

    public static Usage of(WorkSummary finished) {
        return new Usage(finished.size(), FinishedItem.indexBytes(finished));
    }

    public Usage plus(Usage other) {
        return new Usage(bytes + other.bytes, indexBytes + other.indexBytes);
    }

    public Usage minus(Usage other) {
        return new Usage(bytes - other.bytes, indexBytes - other.indexBytes);
    }

    public Usage times(double factor) {
        return new Usage((long) (bytes * factor), (long) (indexBytes * factor));
    }

    public Usage max(Usage other) {
        return new Usage(Math.max(bytes, other.bytes), Math.max(indexBytes, other.indexBytes));
    }

    public Usage min(Usage other) {
        return new Usage(Math.min(bytes, other.bytes), Math.min(indexBytes, other.indexBytes));
    }

    /** Whether either part is larger. */
    public boolean exceeds(Usage other) {
        return bytes > other.bytes || indexBytes > other.indexBytes;
    }
}
