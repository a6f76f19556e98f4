package io.ringrift.agent.ratis.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Whether a directory lies on a volume that Kubernetes deletes with the pod. */
public final class EmptyDirDetector {
    /** Where the kubelet keeps them, under the directory of the pod. */
    private static final String EMPTY_DIR = "/volumes/kubernetes.io~empty-dir/";

    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
    private static final int ROOT = 3;
    private static final int POINT = 4;

    private EmptyDirDetector() {}

    /** An emptyDir, as far as the system tells; false where it does not. */
    public static boolean endsWithPod(Path directory) {
        try {
            return endsWithPod(directory.toRealPath(), Files.readAllLines(MOUNTS));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** @param mounts lines as in proc(5), mountinfo; of two on one place the later one is seen */
    static boolean endsWithPod(Path directory, List<String> mounts) {
        String root = "";
        int length = -1;
        for (String line : mounts) {
            String[] fields = line.split(" ");
            Path point = Path.of(fields[POINT].replace("\\040", " "));
            if (directory.startsWith(point) && point.getNameCount() >= length) {
                length = point.getNameCount();
                root = fields[ROOT];
            }
        }
        return root.contains(EMPTY_DIR);
    }
}
