package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A piece of work in progress, as a worker's function gets it. Safe for use by several threads. */
public final class Work {
    private static final int MOST_PROGRESS = 4_096;

    private final WorkItem item;
    private final Worker worker;
    private final Subprocesses subprocesses = new Subprocesses();
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile Optional<JsonNode> progress = Optional.empty();
    private volatile Optional<String> over = Optional.empty();

    Work(WorkItem item, Worker worker) {
        this.item = item;
        this.worker = worker;
    }

    public String id() {
        return item.id();
    }

    public String type() {
        return item.type();
    }

    /** The configuration with which it was submitted. */
    public JsonNode config() {
        return item.config();
    }

    /** 1 the first time, and higher each time; use it where two attempts must not write over each other. */
    public int attempt() {
        return item.attempt();
    }

    /** The progress that an earlier attempt reported last; a missing node if there is none. */
    public JsonNode earlierProgress() {
        return item.progress();
    }

    /**
     * Whether the worker is being closed: save what there is, and return or throw {@link WorkFailure#retry} soon. That
     * gives the work back, and costs no attempt.
     */
    public boolean stopping() {
        return worker.isStopping();
    }

    /**
     * Why this attempt no longer counts: the work was cancelled, or somebody else has it. The function's thread has been interrupted then, and a
     * result would be refused. Empty while it counts.
     */
    public Optional<String> over() {
        return over;
    }

    /**
     * Sets the progress that is shown with the work within two seconds: any JSON of up to 4,096 bytes. Any
     * other value is ignored, with one warning in the log.
     *
     * @throws CancellationException this attempt no longer counts
     */
    public void progress(Object value) {
        over.ifPresent(why -> {
            throw new CancellationException(why);
        });
        try {
            progress = Optional.of(Json.snapshot(value, MOST_PROGRESS));
        } catch (IllegalArgumentException unfit) {
            warnOfProgress(unfit.getMessage());
        }
    }

    /**
     * Starts a process that ends with this attempt. If the function returns or has to stop, the process and its
     * descendants get SIGTERM, and SIGKILL five seconds later.
     *
     * @throws CancellationException this attempt has been told to stop
     */
    public Process start(ProcessBuilder command) throws IOException {
        return subprocesses.start(command);
    }

    Subprocesses subprocesses() {
        return subprocesses;
    }

    void warnOfProgress(String problem) {
        if (!warned.getAndSet(true)) {
            Log.write(Level.WARNING, item.label() + " goes on, but its progress is not shown: it " + problem);
        }
    }

    Optional<JsonNode> lastProgress() {
        return progress;
    }

    void end(String why) {
        over = Optional.of(why);
    }
}
