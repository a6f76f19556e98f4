package io.ringrift.agent.history.programs;

import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/** A line of the witness file. The order of the lines is the order of events, so no two clocks are compared. */
public sealed interface WitnessEntry {
    /** What gives a program the right to write. */
    enum Guard {
        LEAD,
        LOCK
    }

    /**
     * A step of guarded work: {@code write SHAPE NODE RUN TOKEN}.
     *
     * @param run names one call of a lead function, or one hold of the lock
     * @param token the epoch or the lock's token, as the program would send it to a database
     */
    record Write(Shape shape, String node, String run, long token) implements WitnessEntry {
        @Override
        public String toString() {
            return "%s on %s (run %s, token %d)".formatted(shape, node, run, token);
        }
    }

    /**
     * The time, and what is promised from here on.
     *
     * @param exclusive the guards under which only one run may work
     * @param available the guards under which some run has to work
     * @param step what the history is doing, for the reader
     */
    record Tick(Duration at, Set<Guard> exclusive, Set<Guard> available, String step) implements WitnessEntry {
        String line() {
            return "tick %d exclusive=%s available=%s %s"
                    .formatted(at.toMillis(), text(exclusive), text(available), step);
        }
    }

    static WitnessEntry parse(String line) {
        String[] words = line.split(" ", 5);
        return switch (words.length == 5 ? words[0] : "") {
            case "write" -> new Write(Shape.valueOf(words[1]), words[2], words[3], Long.parseLong(words[4]));
            case "tick" ->
                new Tick(Duration.ofMillis(Long.parseLong(words[1])), guards(words[2]), guards(words[3]), words[4]);
            default -> throw new IllegalArgumentException("The witness has a malformed line: " + line);
        };
    }

    private static String text(Set<Guard> guards) {
        return guards.stream().sorted().map(Guard::name).collect(Collectors.joining(","));
    }

    private static Set<Guard> guards(String word) {
        return Arrays.stream(word.split("[=,]")).skip(1).map(Guard::valueOf).collect(Collectors.toSet());
    }
}
