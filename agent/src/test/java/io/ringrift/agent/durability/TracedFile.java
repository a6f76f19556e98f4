package io.ringrift.agent.durability;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A file or directory on a disk that keeps only what POSIX promises: the changes that ended before a sync began. */
final class TracedFile {
    private final Map<String, TracedFile> children = new TreeMap<>();
    private final List<SystemCall> writes = new ArrayList<>();
    private TracedFile parent;
    private String name = "";
    private SystemCall naming;
    private int firstNamed;
    private int synced;

    void moveTo(TracedFile directory, String newName, SystemCall call) {
        remove();
        if (!directory.equals(parent)) {
            firstNamed = call.ended();
        }
        parent = directory;
        name = newName;
        naming = call;
        directory.children.put(name, this);
    }

    void remove() {
        if (parent != null) {
            parent.children.remove(name);
        }
    }

    void write(SystemCall call) {
        writes.add(call);
    }

    void sync(SystemCall call) {
        synced = Math.max(synced, call.began());
    }

    String name() {
        return name;
    }

    boolean isIn(String directory) {
        return parent.name.equals(directory);
    }

    boolean wasNamedBy(String thread) {
        return naming.thread().equals(thread);
    }

    /** Whether a power cut leaves it in its directory, if perhaps under an earlier name. */
    boolean isReachable() {
        return parent.synced > firstNamed && parent.hasDurablePath();
    }

    boolean hasDurablePath() {
        return parent == null || (parent.synced > naming.ended() && parent.hasDurablePath());
    }

    boolean hasDurableContent() {
        return (writes.isEmpty() || writes.getLast().ended() < synced)
                && children.values().stream()
                        .allMatch(child -> child.naming.ended() < synced && child.hasDurableContent());
    }

    boolean isDurable() {
        return hasDurablePath() && hasDurableContent();
    }

    Stream<String> syncedWrites() {
        return writes.stream().filter(call -> call.ended() < synced).map(SystemCall::data);
    }

    Stream<TracedFile> descendants() {
        return children.values().stream().flatMap(child -> Stream.concat(Stream.of(child), child.descendants()));
    }

    Stream<TracedFile> siblings() {
        return parent.children.values().stream();
    }

    Optional<TracedFile> find(Path relative) {
        Optional<TracedFile> found = Optional.of(this);
        for (Path part : relative) {
            if (!part.toString().isEmpty()) {
                found = found.map(directory -> directory.children.get(part.toString()));
            }
        }
        return found;
    }
}
