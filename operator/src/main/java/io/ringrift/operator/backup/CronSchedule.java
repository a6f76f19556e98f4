package io.ringrift.operator.backup;

import java.time.Month;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Kubernetes accepts a schedule for a day that does not exist, such as February 30, and then never runs it. */
final class CronSchedule {
    private static final Pattern NUMBER_OR_RANGE = Pattern.compile("[0-9]{1,2}([-/].*)?");

    private CronSchedule() {}

    /** @param schedule five fields */
    static boolean neverRuns(String schedule) {
        List<String> fields = List.of(schedule.split(" +"));
        List<String> days = List.of(fields.get(2).split(","));
        // A day of the week matches by itself, whatever the day of the month is.
        if (!List.of("*", "?").contains(fields.get(4)) || !days.stream().allMatch(NUMBER_OR_RANGE.asMatchPredicate())) {
            return false;
        }
        int firstDay = days.stream()
                .mapToInt(day -> Integer.parseInt(day.split("[-/]")[0]))
                .min()
                .orElse(1);
        return Arrays.stream(fields.get(3).split(",")).allMatch(month -> isShorterThan(month, firstDay));
    }

    /** A range of months is never too short, because no two short months follow each other. */
    private static boolean isShorterThan(String month, int days) {
        return Arrays.stream(Month.values())
                .filter(each -> month.matches("0?" + each.getValue())
                        || month.equalsIgnoreCase(each.name().substring(0, 3)))
                .anyMatch(each -> each.maxLength() < days);
    }
}
