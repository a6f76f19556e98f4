package io.ringrift.agent.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * Writes a large file, and syncs it on the way. Unwritten pages count against a pod's memory, and a sync of many makes
 * other syncs wait. The channel's owner syncs the rest, and closes it.
 */
public final class SyncingOutputStream extends OutputStream {
    private final FileChannel file;
    private final OutputStream out;
    private final long maxUnsynced;
    private long unsynced;

    public SyncingOutputStream(FileChannel file, long maxUnsynced) {
        this.file = file;
        this.out = Channels.newOutputStream(file);
        this.maxUnsynced = maxUnsynced;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        out.write(bytes, from, length);
        unsynced += length;
        if (unsynced >= maxUnsynced) {
            file.force(false);
            unsynced = 0;
        }
    }
}
