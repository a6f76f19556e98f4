import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles a module's changed sources for hack/unit, and then their users until no API changes any more.
 *
 * <p>It runs in the module's directory. Its arguments are the output directory, the source directories joined by
 * colons, the class path, and options for javac. The caller empties the output when the last two change.
 */
final class IncrementalCompiler {
    private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    private final Map<String, String> digests = new HashMap<>();
    private final Path output;
    private final String libraries;
    private final List<String> options;
    private final SourceIndex index;

    private IncrementalCompiler(Path output, String libraries, List<String> options)
            throws IOException, ClassNotFoundException {
        this.output = output;
        this.libraries = libraries;
        this.options = options;
        index = SourceIndex.load(output.resolve("index"));
    }

    public static void main(String[] args) throws Exception {
        var compiler =
                new IncrementalCompiler(Path.of(args[0]), args[2], List.of(args).subList(3, args.length));
        compiler.scan(args[1].split(":"));
        System.exit(compiler.compileStale(true) && compiler.compileStale(false) ? 0 : 1);
    }

    private void scan(String[] directories) throws IOException, NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        for (String directory : directories) {
            for (Path file : filesIn(Path.of(directory))) {
                if (file.toString().endsWith(".java")) {
                    digests.put(file.toString(), HexFormat.of().formatHex(digest.digest(Files.readAllBytes(file))));
                }
            }
        }
        index.refresh(digests);
        checkpoint();
    }

    private boolean compileStale(boolean main) throws IOException {
        while (true) {
            List<String> batch = index.sources().keySet().stream()
                    .filter(source -> isMain(source) == main
                            && index.sources().get(source).stale())
                    .toList();
            if (batch.isEmpty()) {
                return true;
            }
            System.err.printf("Compiling %d of the %s sources%n", batch.size(), main ? "main" : "test");
            if (!compile(batch, main)) {
                return false;
            }
            checkpoint();
        }
    }

    /** Saves the index, and deletes all output that is not current, including that of an interrupted run. */
    private void checkpoint() throws IOException {
        Path indexFile = Files.createDirectories(output).resolve("index");
        index.save(indexFile);
        Set<String> current = new HashSet<>(Set.of(indexFile.toString()));
        index.sources().values().stream()
                .filter(compiled -> !compiled.stale())
                .forEach(compiled -> current.addAll(compiled.classes().keySet()));
        for (Path file : filesIn(output)) {
            if (!current.contains(file.toString())) {
                Files.delete(file);
            }
        }
    }

    private boolean compile(List<String> batch, boolean main) throws IOException {
        Path classes = Files.createDirectories(output.resolve(main ? "classes" : "test-classes"));
        Path generated = Files.createDirectories(output.resolve("generated"));
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of("-d", classes.toString(), "-s", generated.toString()));
        arguments.addAll(List.of("-cp", classes + ":" + output.resolve("classes") + ":" + libraries));
        Map<Path, Path> origins = new HashMap<>();
        try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var recording = new ForwardingJavaFileManager<>(files) {
                @Override
                public JavaFileObject getJavaFileForOutput(
                        Location location, String name, JavaFileObject.Kind kind, FileObject source)
                        throws IOException {
                    if (kind == JavaFileObject.Kind.CLASS) {
                        origins.put(classes.resolve(name.replace('.', '/') + ".class"), Path.of(source.getName()));
                    }
                    return super.getJavaFileForOutput(location, name, kind, source);
                }
            };
            if (!javac.getTask(null, recording, null, arguments, null, files.getJavaFileObjectsFromStrings(batch))
                    .call()) {
                return false;
            }
        }
        Map<String, SourceIndex.Compiled> results = new HashMap<>();
        batch.forEach(source -> results.put(source, new SourceIndex.Compiled(digests.get(source), new HashMap<>())));
        for (var origin : origins.entrySet()) {
            Path source = origin.getValue();
            String owner =
                    source.startsWith(generated) ? recordOf(generated.relativize(source), batch) : source.toString();
            results.get(owner)
                    .classes()
                    .put(origin.getKey().toString(), ClassApi.of(Files.readAllBytes(origin.getKey())));
        }
        index.update(results, source -> main || !isMain(source));
        return true;
    }

    /** RecordBuilder does not tell javac where a builder comes from, but its name begins like that of the source. */
    private static String recordOf(Path builder, List<String> batch) throws IOException {
        List<String> candidates = new ArrayList<>();
        for (String source : batch) {
            Path file = Path.of(source);
            if (file.getParent().endsWith(builder.getParent())
                    && builder.getFileName()
                            .toString()
                            .startsWith(file.getFileName().toString().replace(".java", ""))
                    && Files.readString(file).contains("@RecordBuilder")) {
                candidates.add(source);
            }
        }
        return candidates.stream()
                .max(Comparator.comparingInt(String::length))
                .orElseThrow(() -> new IOException("no source with @RecordBuilder matches the generated " + builder));
    }

    private static boolean isMain(String source) {
        return source.startsWith("src/main/");
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.find(directory, Integer.MAX_VALUE, (_, file) -> !file.isDirectory())) {
            return files.toList();
        }
    }
}
