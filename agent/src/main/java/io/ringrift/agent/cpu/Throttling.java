package io.ringrift.agent.cpu;

import java.time.Duration;
import java.util.Optional;

/**
 * The CPU limit of a control group, and its counters since the group was created.
 *
 * @param quota the CPU time that the group may use in each period
 * @param periods the periods in which it ran
 * @param throttled those in which it used up its quota and had to wait
 */
public record Throttling(Duration quota, Duration period, long periods, long throttled) {
    /**
     * Parses the kernel's files. Empty if there is no limit, or if they have another format.
     *
     * @param limit quota and period in microseconds, as in {@code cpu.max}; without a limit the quota is "max" or -1
     * @param counters the content of {@code cpu.stat}
     */
    public static Optional<Throttling> parse(String limit, String counters) {
        String[] words = limit.strip().split(" ", -1);
        if (words.length != 2) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Throttling(
                            micros(words[0]),
                            micros(words[1]),
                            counter(counters, "nr_periods "),
                            counter(counters, "nr_throttled ")))
                    .filter(read -> read.quota.isPositive() && read.period.isPositive());
        } catch (NumberFormatException otherFormat) {
            return Optional.empty();
        }
    }

    public long millicores() {
        return Math.max(1, quota.multipliedBy(1_000).dividedBy(period));
    }

    private static Duration micros(String number) {
        return Duration.ofNanos(Long.parseLong(number) * 1_000);
    }

    private static long counter(String counters, String prefix) {
        for (String line : counters.split("\n", -1)) {
            if (line.startsWith(prefix)) {
                return Long.parseLong(line.substring(prefix.length()));
            }
        }
        throw new NumberFormatException("no " + prefix);
    }
}
