package io.ringrift.agent.durability;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Replays a voter's system calls, and checks at each call that what it relies on would survive a power cut. */
public final class SyncCheck {
    /** Keys with this prefix and three digits must be on the voter's disk when it acknowledges them. */
    public static final String KEY_PREFIX = "durable-";

    private static final Pattern KEY = Pattern.compile(KEY_PREFIX + "\\d{3}");
    private static final Pattern EPOCH = Pattern.compile("\"epoch\":(\\d+)");
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_|\\d+-)(\\d+)");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.\\d+_(\\d+)");

    // A Raft frame begins with its kind, and the highest byte of its length.
    private static final String APPEND = "\2\0";
    private static final String ANSWER = "\5\0";
    private static final String BEAT = "\7\0";

    /** What has to be durable, and when. */
    public enum Rule {
        PROMISE_BEFORE_IT_IS_SENT,
        IDENTITY_BEFORE_ANSWERING,
        TERM_AND_VOTE_BEFORE_ANSWERING,
        OWN_VOTE_BEFORE_LEADING,
        ENTRY_BEFORE_ACKNOWLEDGING,
        TRUNCATION_BEFORE_LATER_ENTRIES,
        CONTENT_BEFORE_RENAMING,
        RECEIVED_SNAPSHOT_BEFORE_ANSWERING,
        SNAPSHOT_BEFORE_PURGING,
        SNAPSHOT_BEFORE_DELETING_AN_OLDER_ONE,
        RECOVERED_STATE_BEFORE_RENAMING
    }

    private final Set<Rule> applied = EnumSet.noneOf(Rule.class);
    private final Map<Rule, String> violations = new EnumMap<>(Rule.class);
    private final TracedFile disk = new TracedFile();
    private final Path root;
    private final String nodeId;

    /** @param root an existing directory, below which the voter has created its data directory */
    public SyncCheck(Path trace, Path root, String nodeId) throws IOException {
        this.root = root;
        this.nodeId = nodeId;
        SystemCall.read(trace).forEach(this::replay);
    }

    /** The rules that the trace has put to the test. */
    public Set<Rule> applied() {
        return applied;
    }

    /** The first violation of each rule. */
    public Map<Rule, String> violations() {
        return violations;
    }

    private void replay(SystemCall call) {
        switch (call.name()) {
            case "openat" -> {
                // Ratis opens its lock file with O_SYNC, which needs no further sync.
                if (call.arguments().contains("O_CREAT")
                        && !call.arguments().contains("O_SYNC")
                        && find(call.path(0)).isEmpty()) {
                    place(new TracedFile(), call.path(0), call);
                }
            }
            case "mkdir", "mkdirat" -> place(new TracedFile(), call.path(0), call);
            case "rename", "renameat", "renameat2" -> find(call.path(0)).ifPresent(file -> rename(file, call));
            case "unlink", "unlinkat", "rmdir" -> find(call.path(0)).ifPresent(file -> delete(file, call));
            case "fsync", "fdatasync" -> find(Path.of(call.target())).ifPresent(file -> file.sync(call));
            default -> {
                if (call.target().startsWith("socket:")) {
                    send(call);
                } else {
                    find(Path.of(call.target())).ifPresent(file -> file.write(call));
                }
            }
        }
    }

    private void rename(TracedFile file, SystemCall call) {
        String name = call.path(1).getFileName().toString();
        if (name.startsWith("set-aside-")) {
            file.remove();
            return;
        }
        // A segment is valid under both names, and nothing relies on replaced snapshots.
        if (!name.startsWith("log_") && !name.startsWith("sm.tmp")) {
            Rule rule = file.name().equals("recovering")
                    ? Rule.RECOVERED_STATE_BEFORE_RENAMING
                    : Rule.CONTENT_BEFORE_RENAMING;
            require(rule, file.hasDurableContent(), file.name(), call);
        }
        place(file, call.path(1), call);
    }

    private void delete(TracedFile file, SystemCall call) {
        long covered = disk.descendants()
                .filter(other -> !other.equals(file) && other.isIn("sm") && other.isDurable())
                .mapToLong(other -> index(SNAPSHOT, other))
                .max()
                .orElse(-1);
        if (index(SNAPSHOT, file) >= 0) {
            require(Rule.SNAPSHOT_BEFORE_DELETING_AN_OLDER_ONE, covered >= index(SNAPSHOT, file), file.name(), call);
        }
        // A purge begins with the oldest segment, and a truncation with the newest.
        if (file.name().matches("log_\\d+-\\d+")
                && segmentsBefore(file).findAny().isEmpty()) {
            require(Rule.SNAPSHOT_BEFORE_PURGING, covered >= index(SEGMENT, file), file.name(), call);
        }
        file.remove();
    }

    private void send(SystemCall call) {
        String data = call.data();
        if (data.startsWith(ANSWER)) {
            requireDurable(Rule.IDENTITY_BEFORE_ANSWERING, named("peer.json"), call);
            // A request is handled on its connection's thread. Other threads may be in the middle of theirs.
            requireDurable(
                    Rule.TERM_AND_VOTE_BEFORE_ANSWERING,
                    named("raft-meta").filter(file -> file.wasNamedBy(call.thread()) && !isOwnVote(file)),
                    call);
            requireDurable(
                    Rule.RECEIVED_SNAPSHOT_BEFORE_ANSWERING,
                    disk.descendants().filter(file -> file.isIn("sm") && file.wasNamedBy(call.thread())),
                    call);
        } else if (data.startsWith(APPEND) || data.startsWith(BEAT)) {
            requireDurable(Rule.OWN_VOTE_BEFORE_LEADING, named("raft-meta").filter(this::isOwnVote), call);
        } else if (data.contains("\"outcome\":\"accepted\"") || data.contains("\"type\":\"coordinator\"")) {
            long epoch = epochIn(data);
            boolean stored = named("promise.json")
                    .filter(TracedFile::hasDurablePath)
                    .flatMap(TracedFile::syncedWrites)
                    .anyMatch(text -> epochIn(text) >= epoch);
            require(Rule.PROMISE_BEFORE_IT_IS_SENT, stored, "epoch " + epoch, call);
        } else if (data.startsWith("HTTP/1.1 200")) {
            KEY.matcher(data).results().forEach(key -> acknowledge(key.group(), call));
        }
    }

    private void acknowledge(String key, SystemCall call) {
        Optional<TracedFile> segment = disk.descendants()
                .filter(file -> index(SEGMENT, file) >= 0 && holds(file, key))
                .findFirst();
        require(
                Rule.ENTRY_BEFORE_ACKNOWLEDGING,
                segment.filter(TracedFile::isReachable).isPresent(),
                key,
                call);
        requireDurable(Rule.TRUNCATION_BEFORE_LATER_ENTRIES, segment.stream().flatMap(SyncCheck::segmentsBefore), call);
    }

    private void requireDurable(Rule rule, Stream<TracedFile> files, SystemCall call) {
        files.forEach(file -> require(rule, file.isDurable(), file.name(), call));
    }

    private void require(Rule rule, boolean kept, String subject, SystemCall call) {
        applied.add(rule);
        if (!kept) {
            violations.putIfAbsent(rule, "%s, at the %s on line %d".formatted(subject, call.name(), call.began()));
        }
    }

    private void place(TracedFile file, Path path, SystemCall call) {
        if (path.startsWith(root)) {
            file.moveTo(find(path.getParent()).orElseThrow(), path.getFileName().toString(), call);
        }
    }

    private Optional<TracedFile> find(Path path) {
        return path.startsWith(root) ? disk.find(root.relativize(path)) : Optional.empty();
    }

    private Stream<TracedFile> named(String name) {
        return disk.descendants().filter(file -> file.name().equals(name));
    }

    private static Stream<TracedFile> segmentsBefore(TracedFile segment) {
        return segment.siblings()
                .filter(file -> index(SEGMENT, file) >= 0 && index(SEGMENT, file) < index(SEGMENT, segment));
    }

    private boolean isOwnVote(TracedFile file) {
        return holds(file, "votedFor=" + nodeId);
    }

    private static boolean holds(TracedFile file, String text) {
        return file.syncedWrites().anyMatch(data -> data.contains(text));
    }

    /** The log index that ends the file's name, or -1 if it is another kind of file. */
    private static long index(Pattern kind, TracedFile file) {
        Matcher name = kind.matcher(file.name());
        return name.matches() ? Long.parseLong(name.group(1)) : -1;
    }

    private static long epochIn(String json) {
        return Long.parseLong(EPOCH.matcher(json).results().toList().getLast().group(1));
    }
}
