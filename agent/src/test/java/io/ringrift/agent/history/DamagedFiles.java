package io.ringrift.agent.history;

import static org.awaitility.Awaitility.await;

import io.ringrift.agent.history.StateClient.Outcome;
import io.ringrift.agent.process.AgentProcess;
import io.ringrift.agent.process.FinishedWorkLoad;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Deletes or changes a file of finished work at some voters, and mends that as an owner would. */
final class DamagedFiles {
    private final SplittableRandom random;
    private final Map<Path, byte[]> sound = new HashMap<>();

    DamagedFiles(SplittableRandom random) {
        this.random = random;
    }

    /** Returns whether the voter had a file. */
    boolean inflict(AgentProcess voter) {
        new StateClient(List.of(voter), random).once("POST", "/raft/snapshot", "");
        try {
            List<Path> files = FinishedWorkLoad.files(voter);
            if (files.isEmpty()) {
                return false;
            }
            Path file = files.get(random.nextInt(files.size()));
            byte[] content = Files.readAllBytes(file);
            if (content.length < 100) {
                return false;
            }
            sound.put(file, content);
            if (random.nextBoolean()) {
                Files.delete(file);
            } else {
                Files.write(file, FinishedWorkLoad.withChangedRow(content));
            }
            return true;
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            return false;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The models know no lost item, so the files of one voter come back if all may lack the same. */
    void putBack(AgentProcess voter) {
        sound.forEach((file, content) -> {
            try {
                if (file.startsWith(voter.directory())) {
                    Files.write(file, content);
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    /** Repairs the voter until it lacks nothing. No item may be lost by that. */
    void repair(AgentProcess voter) {
        StateClient owner = new StateClient(List.of(voter), random);
        await().pollInSameThread().atMost(Duration.ofMinutes(2)).until(() -> {
            if (!(owner.once("POST", "/raft/repair", "") instanceof Outcome.Answered(int _, JsonObject done))) {
                return false;
            }
            if (done.getInteger("deleted") > 0) {
                throw new IllegalStateException("a repair has deleted items that a voter still had: " + done);
            }
            return done.getInteger("copied") + done.getInteger("remaining") == 0;
        });
    }
}
