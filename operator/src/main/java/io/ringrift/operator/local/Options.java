package io.ringrift.operator.local;

import io.ringrift.operator.api.Modes;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The command line.
 *
 * @param port the first port; 0 means any free range
 */
record Options(
        Optional<Path> file,
        Optional<Integer> stage,
        Optional<Integer> replicas,
        Optional<Path> data,
        int port,
        boolean tour) {
    private static final int DEFAULT_PORT = 8770;

    static Options parse(List<String> arguments) {
        Optional<Path> file = Optional.empty();
        Optional<Integer> stage = Optional.empty();
        Optional<Integer> replicas = Optional.empty();
        Optional<Path> data = Optional.empty();
        int port = DEFAULT_PORT;
        boolean tour = false;
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String option = rest.next();
            switch (option) {
                case "--file" -> file = Optional.of(Path.of(value(option, rest)).toAbsolutePath());
                case "--data" -> data = Optional.of(Path.of(value(option, rest)).toAbsolutePath());
                case "--stage" -> stage = Optional.of(number(option, value(option, rest), 0, Modes.LAST_STAGE));
                case "--replicas" -> replicas = Optional.of(number(option, value(option, rest), 1, Ports.MAX_MEMBERS));
                case "--port" -> port = number(option, value(option, rest), 0, Ports.HIGHEST_FIRST);
                case "--tour" -> tour = true;
                default ->
                    throw new LocalException(option
                            + " is not an option; allowed: --stage N, --replicas N, --file FILE, --data DIR, --port N");
            }
        }
        return new Options(file, stage, replicas, data, port, tour);
    }

    static int number(String name, String text, int lowest, int highest) {
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) < lowest || Integer.parseInt(text) > highest) {
            throw new LocalException(name + " " + text + ": must be a number from " + lowest + " to " + highest);
        }
        return Integer.parseInt(text);
    }

    private static String value(String option, Iterator<String> rest) {
        String value = rest.hasNext() ? rest.next() : "";
        if (value.isEmpty()) {
            throw new LocalException(option + " needs a value");
        }
        return value;
    }
}
