package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Source;
import java.io.IOException;

/** Reads a whole backup as a voter would, with little memory, to tell whether it is sound. */
public final class BackupContent {
    private BackupContent() {}

    /**
     * Returns whether it holds anything that a user put in.
     *
     * @throws IOException if it is damaged, or no backup
     */
    public static boolean verify(Source packed) throws IOException {
        BackupFile file = BackupFile.open(packed);
        var reader = new BackupCopy(file.heapPart(), new Encoder((bytes, from, length) -> {}), 1, BackupCheck.none());
        while (reader.copyNext()) {}
        // Unpacking may stop before it has seen the empty piece that ends the first part.
        while (file.heapPart().read(new byte[1], 0, 1) > 0) {}
        while (file.nextFinished().isPresent()) {}
        return reader.heapBytes() > 0 || file.finished().bytes() > 0;
    }
}
