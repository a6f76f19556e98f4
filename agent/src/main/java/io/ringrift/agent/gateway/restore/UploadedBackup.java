package io.ringrift.agent.gateway.restore;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.state.backup.BackupFile;
import io.ringrift.agent.state.backup.FinishedUpload;
import io.ringrift.agent.state.backup.RestorePlan;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.model.RoomCommands;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonObject;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Reads an upload on a thread of its own, because that waits for the client. Its failures are errors for the client. */
final class UploadedBackup {
    private static final int PART = 64 << 10;

    private final Vertx vertx;
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("ringrift-restore").daemon().factory());
    private BackupFile file;
    private RestorePlan plan;
    private FinishedUpload finished;

    private UploadedBackup(Vertx vertx) {
        this.vertx = vertx;
    }

    /**
     * Reads and checks the part that is held in the heap.
     *
     * @param limit of that part
     * @param room this agent's, for the state in the heap
     */
    static Future<UploadedBackup> open(Vertx vertx, Source upload, Body.Upload.Limit limit, long room) {
        UploadedBackup backup = new UploadedBackup(vertx);
        return backup.run(() -> {
            backup.file = BackupFile.open(upload);
            backup.plan = RestorePlan.of(parts(backup.file.heapPart(), limit), System.currentTimeMillis(), room);
            backup.finished = new FinishedUpload(backup.file, backup.plan);
            return backup;
        });
    }

    /** A growing buffer would need twice the memory, and could not be freed while it is read. */
    private static Queue<byte[]> parts(Source source, Body.Upload.Limit limit) throws IOException {
        Queue<byte[]> parts = new ArrayDeque<>();
        byte[] buffer = new byte[PART];
        long length = 0;
        for (int count = source.read(buffer, 0, PART); count >= 0; count = source.read(buffer, 0, PART)) {
            length += count;
            // The rest is only counted, so that the advice fits the whole of it.
            if (length <= limit.maxBytes()) {
                parts.add(Arrays.copyOf(buffer, count));
            }
        }
        if (length > limit.maxBytes()) {
            throw new ApiException(
                    ErrorCode.TOO_LARGE,
                    "The backup's keys, locks and unfinished work take more than " + limit.maxBytes() + " bytes. "
                            + limit.advice().apply(length),
                    new JsonObject().put("max_bytes", limit.maxBytes()));
        }
        return parts;
    }

    RestorePlan plan() {
        return plan;
    }

    Usage finished() {
        return file.finished();
    }

    Future<Optional<RoomCommands.RestoreFinished>> nextFinished(long id) {
        return run(() -> finished.next(id));
    }

    private <T> Future<T> run(Callable<T> step) {
        Promise<T> done = ((ContextInternal) vertx.getOrCreateContext()).promise();
        thread.execute(() -> {
            try {
                done.complete(step.call());
            } catch (ApiException refused) {
                done.fail(refused);
            } catch (Exception damaged) {
                String why = damaged instanceof EOFException ? "it ends too early" : damaged.getMessage();
                done.fail(new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "The backup is invalid or damaged: " + why + "." + Restorer.UNCHANGED));
            }
        });
        return done.future();
    }
}
