package io.ringrift.agent.http.validation;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * An upload that a thread reads while it arrives. The connection is paused while too much is unread. The event loop
 * adds to it, and one other thread reads.
 */
public final class UploadStream {
    private static final int MAX_UNREAD = 256 << 10;

    private final Queue<ByteArrayInputStream> parts = new ArrayDeque<>();
    private final Runnable pause;
    private final Runnable resume;
    private int unread;
    private boolean paused;
    private boolean ended;
    private Optional<RuntimeException> failure = Optional.empty();

    /** @param resume is called on any thread */
    public UploadStream(Runnable pause, Runnable resume) {
        this.pause = pause;
        this.resume = resume;
    }

    public synchronized void add(byte[] part) {
        if (ended || part.length == 0) {
            return;
        }
        parts.add(new ByteArrayInputStream(part));
        unread += part.length;
        if (unread > MAX_UNREAD && !paused) {
            paused = true;
            pause.run();
        }
        notifyAll();
    }

    /** All of it has arrived. */
    public synchronized void end() {
        ended = true;
        notifyAll();
    }

    /** Drops what is unread and what still arrives. The reader gets this exception. */
    public synchronized void abort(RuntimeException why) {
        failure = failure.or(() -> Optional.of(why));
        parts.clear();
        unread = 0;
        end();
        resumeIfRead();
    }

    /** Blocks until there are bytes. Returns -1 at the end. */
    public synchronized int read(byte[] to, int from, int length) throws IOException {
        try {
            while (parts.isEmpty() && !ended) {
                wait();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        if (parts.isEmpty()) {
            return -1;
        }
        int count = parts.element().read(to, from, length);
        if (parts.element().available() == 0) {
            parts.remove();
        }
        unread -= count;
        resumeIfRead();
        return count;
    }

    private void resumeIfRead() {
        if (paused && unread <= MAX_UNREAD / 2) {
            paused = false;
            resume.run();
        }
    }
}
