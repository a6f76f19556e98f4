import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Remembers what each source was compiled to, and finds the sources that a changed API makes stale. */
record SourceIndex(Map<String, Compiled> sources) implements Serializable {
    /** The digest is empty if the source has to be compiled again. The classes are keyed by their files. */
    record Compiled(String digest, Map<String, ClassApi> classes) implements Serializable {
        static final Compiled NEVER = new Compiled("", Map.of());

        boolean stale() {
            return digest.isEmpty();
        }

        Map<String, ClassApi> api() {
            Map<String, ClassApi> api = new HashMap<>(classes);
            api.values().removeIf(ClassApi.NONE::equals);
            return api;
        }

        List<String> names() {
            return classes.keySet().stream().map(SourceIndex::topLevelName).toList();
        }
    }

    static SourceIndex load(Path file) throws IOException, ClassNotFoundException {
        if (!Files.exists(file)) {
            return new SourceIndex(new TreeMap<>());
        }
        try (var in = new ObjectInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return (SourceIndex) in.readObject();
        }
    }

    void save(Path file) throws IOException {
        Path next = Path.of(file + ".new");
        try (var out = new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(next)))) {
            out.writeObject(this);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Takes the digests of all current sources, and marks those that are new, changed, or use a deleted one. */
    void refresh(Map<String, String> digests) throws IOException {
        Set<String> deleted = new HashSet<>();
        sources.forEach((source, compiled) -> {
            if (!digests.containsKey(source)) {
                deleted.addAll(compiled.names());
            }
        });
        sources.keySet().retainAll(digests.keySet());
        digests.forEach((source, digest) -> {
            Compiled last = sources.getOrDefault(source, Compiled.NEVER);
            if (!last.digest().equals(digest)
                    || !last.classes().keySet().stream().map(Path::of).allMatch(Files::exists)) {
                sources.put(source, new Compiled("", last.classes()));
            }
        });
        markUsers(deleted, _ -> true);
    }

    /** Takes the result of one compilation, and marks those of the possible users that it affects. */
    void update(Map<String, Compiled> batch, Predicate<String> possibleUser) throws IOException {
        Set<String> changed = new HashSet<>();
        Set<String> retyped = new HashSet<>();
        batch.forEach((source, now) -> {
            Compiled last = sources.put(source, now);
            if (!last.api().equals(now.api())) {
                changed.addAll(now.names());
            }
            last.api().forEach((file, api) -> {
                if (!api.header()
                        .equals(now.classes().getOrDefault(file, ClassApi.NONE).header())) {
                    retyped.add(topLevelName(file));
                }
            });
        });
        // Subtypes inherit a changed member. A changed supertype also affects code that only passes the type on.
        spread(changed, ClassApi::header);
        spread(retyped, api -> api.header() + " " + api.members());
        changed.addAll(retyped);
        markUsers(changed, possibleUser.and(source -> !batch.containsKey(source)));
    }

    /** Adds the classes that mention one of the names in that part of their API, transitively. */
    private void spread(Set<String> names, Function<ClassApi, String> part) {
        int known = 0;
        while (known < names.size()) {
            known = names.size();
            for (Compiled compiled : sources.values()) {
                compiled.classes().forEach((file, api) -> {
                    if (mentions(part.apply(api), names)) {
                        names.add(topLevelName(file));
                    }
                });
            }
        }
    }

    private void markUsers(Set<String> names, Predicate<String> possibleUser) throws IOException {
        if (names.isEmpty()) {
            return;
        }
        for (var entry : sources.entrySet()) {
            if (!entry.getValue().stale() && possibleUser.test(entry.getKey()) && uses(entry.getKey(), names)) {
                entry.setValue(new Compiled("", entry.getValue().classes()));
            }
        }
    }

    /** Only class files name inferred types, and only the source names erased ones. */
    private boolean uses(String source, Set<String> names) throws IOException {
        Set<String> files = new HashSet<>(sources.get(source).classes().keySet());
        files.add(source);
        for (String file : files) {
            if (mentions(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1), names)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mentions(String text, Set<String> names) {
        int start = 0;
        for (int end = 0; end <= text.length(); end++) {
            if (end == text.length() || !(Character.isLetterOrDigit(text.charAt(end)) || text.charAt(end) == '_')) {
                if (end > start && names.contains(text.substring(start, end))) {
                    return true;
                }
                start = end + 1;
            }
        }
        return false;
    }

    private static String topLevelName(String classFile) {
        return Path.of(classFile).getFileName().toString().split("[$.]")[0];
    }
}
