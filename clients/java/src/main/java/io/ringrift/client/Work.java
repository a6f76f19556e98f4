package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A piece of work in progress, as a worker's function gets it. Safe for use by several threads. */
public final class Work {
    static final String ID_VARIABLE = "RINGRIFT_WORK_ID";

    private static final int MOST_PROGRESS = 4_096;

    private final WorkItem item;
    private final Worker worker;
    private final int slot;
    private final Subprocesses subprocesses = new Subprocesses();
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile Optional<JsonNode> progress = Optional.empty();
    private volatile Optional<String> over = Optional.empty();
    private volatile boolean finished;
    private volatile boolean sawStopping;

    Work(WorkItem item, Worker worker, int slot) {
        this.slot = slot;
        this.item = item;
        this.worker = worker;
    }

    /** The name of the work item. */
    public String id() {
        return item.id();
    }

    /** The id and the time of submission, which a later item with the same id does not share; name checkpoints by it. */
    public String uid() {
        return Json.text(item.json(), "created_at")
                .map(time -> id() + "-" + time.replaceAll("[^0-9]", ""))
                .orElse(id());
    }

    /** The type of the work item. */
    public String type() {
        return item.type();
    }

    /** The configuration with which it was submitted. */
    public JsonNode config() {
        return item.config();
    }

    /**
     * The configuration as a record or another class of yours.
     *
     * @throws IllegalArgumentException it does not fit that class
     */
    public <T> T configAs(Class<T> type) {
        return item.configAs(type);
    }

    /** 1 the first time, and higher each time; use it where two attempts must not write over each other. */
    public int attempt() {
        return item.attempt();
    }

    /** From 0 to {@code atOnce - 1}, and different for all functions that run at once in this worker; use it to choose a GPU. */
    public int slot() {
        return slot;
    }

    /**
     * Says that all the work is done, so that returning completes the item even if the function has seen
     * {@link #stopping} or was interrupted at the end of the grace. Without this call such work is given back.
     */
    public void finished() {
        finished = true;
    }

    boolean isFinished() {
        return finished;
    }

    /** The progress that an earlier attempt reported last; a missing node if there is none. */
    public JsonNode earlierProgress() {
        return item.progress();
    }

    /**
     * An earlier attempt's last progress as a class of yours; empty if there is none.
     *
     * @throws IllegalArgumentException it does not fit that class
     */
    public <T> Optional<T> earlierProgressAs(Class<T> type) {
        return item.progressAs(type);
    }

    /**
     * Whether the worker is being closed: save what there is, and return or throw {@link WorkFailure#retry}. Once the
     * function has seen it true, the work is given back at no cost, unless the function calls {@link #finished}.
     */
    public boolean stopping() {
        boolean stopping = worker.isStopping();
        if (stopping) {
            sawStopping = true;
        }
        return stopping;
    }

    boolean sawStopping() {
        return sawStopping;
    }

    /**
     * Why this attempt no longer counts: the work was cancelled, or somebody else has it. The function's thread has been interrupted then, and a
     * result would be refused. Empty while it counts.
     */
    public Optional<String> over() {
        return over;
    }

    /**
     * Sets the progress that is shown with the work within two seconds: any JSON of up to 4,096 bytes.
     *
     * @throws IllegalArgumentException the value is larger, or is not JSON
     * @throws CancellationException this attempt no longer counts
     */
    public void progress(Object value) {
        over.ifPresent(why -> {
            throw new CancellationException(why);
        });
        try {
            progress = Optional.of(Json.snapshot(value, MOST_PROGRESS));
        } catch (IllegalArgumentException unfit) {
            throw new IllegalArgumentException(
                    "The progress " + unfit.getMessage()
                            + ": report a count, or store it elsewhere and report its location.",
                    unfit);
        }
    }

    /**
     * Starts a process that ends with this attempt. If the function returns or has to stop, the process and its
     * descendants get SIGTERM, and SIGKILL five seconds later. It gets {@code RINGRIFT_WORK_ID},
     * {@code RINGRIFT_WORK_UID} and {@code RINGRIFT_WORK_SLOT}.
     *
     * @throws CancellationException this attempt has been told to stop
     */
    public Process start(ProcessBuilder command) throws IOException {
        command.environment().put(ID_VARIABLE, id());
        command.environment().put("RINGRIFT_WORK_UID", uid());
        command.environment().put("RINGRIFT_WORK_SLOT", Integer.toString(slot));
        return subprocesses.start(command);
    }

    Subprocesses subprocesses() {
        return subprocesses;
    }

    void warnOfProgress(String problem) {
        if (!warned.getAndSet(true)) {
            Log.write(Level.WARNING, item.label() + " continues, but its progress is not shown: it " + problem);
        }
    }

    Optional<JsonNode> lastProgress() {
        return progress;
    }

    void end(String why) {
        over = Optional.of(why);
    }
}
