package io.ringrift.agent.history.programs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringrift.agent.history.programs.WitnessEntry.Guard;
import io.ringrift.agent.history.programs.WitnessEntry.Tick;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** The file to which all programs append their writes. The kernel orders them, and RingRift has no part in it. Thread-safe. */
public final class Witness implements AutoCloseable {
    private final Path file;
    private final InputStream reader;
    private final Map<Guard, WitnessCheck> checks =
            Map.of(Guard.LEAD, new WitnessCheck(Guard.LEAD), Guard.LOCK, new WitnessCheck(Guard.LOCK));
    private String partialLine = "";

    public Witness(Path directory) throws IOException {
        file = Files.createFile(in(directory));
        reader = Files.newInputStream(file);
    }

    static Path in(Path directory) {
        return directory.resolve("witness.txt");
    }

    /** Appends the tick, and checks all lines up to it. */
    public synchronized void add(Tick tick) {
        try {
            Files.writeString(file, tick.line() + "\n", StandardOpenOption.APPEND);
            String text = partialLine + new String(reader.readAllBytes(), US_ASCII);
            int end = text.lastIndexOf('\n') + 1;
            partialLine = text.substring(end);
            text.substring(0, end)
                    .lines()
                    .map(WitnessEntry::parse)
                    .forEach(entry -> checks.values().forEach(check -> check.add(entry)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public synchronized WitnessCheck.Result result(Guard guard) {
        return checks.get(guard).result();
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
