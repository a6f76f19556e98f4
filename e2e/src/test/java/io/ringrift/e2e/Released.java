package io.ringrift.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The last release, as {@code hack/released freeze} has noted it.
 *
 * @param name its short commit id
 * @param version what it calls itself
 */
public record Released(String name, String version) {
    public static final Path LISTS = Tools.project("e2e/src/test/resources/released");

    public static Released last() throws IOException {
        String[] words = Files.readString(LISTS.resolve("last.txt")).strip().split(" ");
        return new Released(words[0], words[2]);
    }

    /** Returns the path of its "sources" or "images", which the first call on a machine makes. */
    public Path make(String what) {
        Command.Result history = Command.run(Tools.project("hack/probe").toString(), "history");
        assumeTrue(history.exit() == 0, history.err());
        return Path.of(Command.run(Tools.project("hack/released").toString(), what)
                .ok()
                .strip());
    }
}
