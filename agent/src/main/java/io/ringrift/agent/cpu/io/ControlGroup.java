package io.ringrift.agent.cpu.io;

import io.ringrift.agent.cpu.Throttling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The directory of the control group, version 1 or 2, that limits this process's CPU. Its files never block. */
record ControlGroup(Path directory, boolean unified) {
    private static final String LIMIT = "cpu.max";
    private static final String QUOTA = "cpu.cfs_quota_us";

    /**
     * Empty if there is none, as on other systems than Linux.
     *
     * @param root the root of the file system
     */
    static Optional<ControlGroup> find(Path root) {
        Path mount = root.resolve("sys/fs/cgroup");
        List<ControlGroup> candidates = new ArrayList<>();
        for (String line : text(root.resolve("proc/self/cgroup")).split("\n", -1)) {
            String[] fields = line.split(":", 3);
            if (fields.length == 3 && fields[2].startsWith("/")) {
                boolean unified = fields[1].isEmpty();
                if (unified || List.of(fields[1].split(",", -1)).contains("cpu")) {
                    Path hierarchy = mount.resolve(fields[1]);
                    candidates.add(new ControlGroup(hierarchy.resolve(fields[2].substring(1)), unified));
                    // A container may see the host's name for its group, and that group at the mount point.
                    candidates.add(new ControlGroup(hierarchy, unified));
                }
            }
        }
        return candidates.stream()
                .filter(group -> Files.isReadable(group.directory.resolve(group.unified ? LIMIT : QUOTA)))
                .findFirst();
    }

    /** Empty without a limit. Kubernetes can change the limit of a running container, so it is read each time. */
    Optional<Throttling> read() {
        String limit = file(unified ? LIMIT : QUOTA);
        if (limit.startsWith("max") || limit.startsWith("-")) {
            return Optional.empty();
        }
        return Throttling.parse(unified ? limit : limit + " " + file("cpu.cfs_period_us"), file("cpu.stat"));
    }

    private String file(String name) {
        return text(directory.resolve(name));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException absent) {
            return "";
        }
    }
}
