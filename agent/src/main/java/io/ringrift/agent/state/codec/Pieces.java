package io.ringrift.agent.state.codec;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Bytes that came in pieces, read as one. */
public final class Pieces {
    private final Queue<byte[]> pieces;
    private int at;

    private Pieces(Queue<byte[]> pieces) {
        this.pieces = pieces;
    }

    public static Source source(List<byte[]> pieces) {
        return draining(new ArrayDeque<>(pieces));
    }

    /** Removes each piece from the queue when it has been read, which frees its memory. */
    public static Source draining(Queue<byte[]> pieces) {
        return new Pieces(pieces)::read;
    }

    private int read(byte[] to, int from, int length) {
        while (!pieces.isEmpty() && at == pieces.element().length) {
            pieces.remove();
            at = 0;
        }
        if (pieces.isEmpty()) {
            return -1;
        }
        int count = Math.min(length, pieces.element().length - at);
        System.arraycopy(pieces.element(), at, to, from, count);
        at += count;
        return count;
    }
}
