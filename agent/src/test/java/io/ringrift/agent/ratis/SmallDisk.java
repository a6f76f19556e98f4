package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real volume of a limited size. Only root may mount one: others skip what needs it. */
public final class SmallDisk implements AutoCloseable {
    private final Path at;

    private SmallDisk(Path at) {
        this.at = at;
    }

    /** Mounts a volume of so many mebibytes at a directory, which is made. */
    public static SmallDisk mount(Path at, int mebibytes) throws IOException, InterruptedException {
        Files.createDirectories(at);
        assumeTrue(run("mount", "-t", "tmpfs", "-o", size(mebibytes), "tmpfs", at.toString()), "may not mount");
        return new SmallDisk(at);
    }

    /** The same with a file system that can {@link #hang}, and keeps its size. It lies in a file beside the directory. */
    public static SmallDisk mountDevice(Path at, int mebibytes) throws IOException, InterruptedException {
        Files.createDirectories(at);
        String image = at + ".ext4";
        assumeTrue(
                run("mkfs.ext4", "-q", image, mebibytes + "M") && run("mount", "-o", "loop", image, at.toString()),
                "may not mount");
        return new SmallDisk(at);
    }

    /** Whoever writes to it waits from now on, as for a network volume whose server is gone. */
    public void hang() throws IOException, InterruptedException {
        assertThat(run("fsfreeze", "--freeze", at.toString())).isTrue();
    }

    /** Ends a {@link #hang}, if there is one. A process that waits for the disk cannot be killed before. */
    public void recover() throws IOException, InterruptedException {
        run("fsfreeze", "--unfreeze", at.toString());
    }

    /** Gives it another size, while it is in use. */
    public void resize(int mebibytes) throws IOException, InterruptedException {
        assertThat(run("mount", "-o", "remount," + size(mebibytes), at.toString()))
                .isTrue();
    }

    /** Where it is. */
    public Path path() {
        return at;
    }

    /** Writes a file that leaves at most so many bytes free, and returns it. */
    public Path fill(int left) throws IOException {
        Path other = path().resolve("of-somebody-else");
        byte[] block = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(other)) {
            while (path().toFile().getUsableSpace() > left) {
                out.write(block);
            }
        } catch (IOException full) {
            if (left > 0) {
                throw full;
            }
        }
        return other;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("umount", "--lazy", at.toString());
    }

    private static String size(int mebibytes) {
        return "size=" + mebibytes + "m";
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }
}
