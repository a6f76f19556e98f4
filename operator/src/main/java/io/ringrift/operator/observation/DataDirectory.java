package io.ringrift.operator.observation;

/** Whether an agent could write to its data directory when it started. */
public enum DataDirectory {
    WRITABLE,
    /** It could not, and uses an emptyDir instead. */
    FALLBACK,
    UNWRITABLE;

    /** @param raftDenied Raft was denied access later, or only to its own files */
    public static DataDirectory of(String word, boolean raftDenied) {
        return switch (word) {
            case "fallback" -> FALLBACK;
            case "unwritable" -> UNWRITABLE;
            default -> raftDenied ? UNWRITABLE : WRITABLE;
        };
    }
}
