package io.ringrift.agent.history;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles the C sources among the test resources. */
final class NativeCode {
    private NativeCode() {}

    /** Compiles the resource {@code NAME.c}, and returns the result. */
    static Path compile(String name, Path directory, String... options) {
        Path result = directory.resolve(name);
        Path source = directory.resolve(name + ".c");
        try (InputStream text = NativeCode.class.getResourceAsStream("/" + name + ".c")) {
            Files.createDirectories(directory);
            Files.copy(text, source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(
                List.of("cc", "-std=c23", "-Wall", "-Wextra", "-Werror", "-o", result.toString(), source.toString()));
        command.addAll(List.of(options));
        Namespaces.run(command.toArray(String[]::new));
        return result;
    }
}
