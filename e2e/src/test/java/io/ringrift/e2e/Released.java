package io.ringrift.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A release that {@code hack/released freeze} has frozen.
 *
 * @param name its short commit id
 * @param version what it calls itself
 */
public record Released(String name, String version) {
    public static final Path LISTS = Tools.project("e2e/src/test/resources/released");

    /** The oldest comes first. */
    public static List<Released> all() throws IOException {
        return Files.readAllLines(LISTS.resolve("releases.txt")).stream()
                .map(line -> line.split(" "))
                .map(words -> new Released(words[0], words[2]))
                .toList();
    }

    public static Released last() throws IOException {
        return all().getLast();
    }

    /** The release that {@link RollingUpgradeIT} upgrades. In a long run, {@link UpgradePageIT} covers the last one. */
    static Released toUpgrade() throws IOException {
        return "full".equals(System.getenv("RINGRIFT_TIER")) ? all().getFirst() : last();
    }

    /** Returns the path of its "sources" or "images", which the first call on a machine makes. */
    public Path make(String what) {
        Command.Result history = Command.run(Tools.project("hack/probe").toString(), "history");
        assumeTrue(history.exit() == 0, history.err());
        return Path.of(Command.run(Tools.project("hack/released").toString(), what, name)
                .ok()
                .strip());
    }
}
