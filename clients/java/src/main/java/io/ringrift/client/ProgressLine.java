package io.ringrift.client;

import java.io.Console;
import java.util.Locale;

/** A line on standard error that shows how far a sweep is. It is cleared before the user's code may print. */
final class ProgressLine {
    private final String name;
    private final String total;
    private final boolean shown;
    private long done;
    private long failed;
    private int drawn;

    /** @param total what follows the count, such as "/200" */
    ProgressLine(String name, String total, boolean shown) {
        this.name = name.replaceAll("\\p{Cc}", "?");
        this.total = total;
        this.shown = shown;
    }

    @SuppressWarnings("SystemConsoleNull") // Since Java 25, it is null again without a terminal.
    static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    synchronized void count(WorkItem item) {
        done++;
        failed += item.status().equals("completed") ? 0 : 1;
    }

    synchronized void draw() {
        if (shown) {
            String line = String.format(Locale.ROOT, "%s %,d%s", name, done, total)
                    + (failed == 0 ? "" : String.format(Locale.ROOT, ", %,d failed", failed));
            System.err.print(line + "\r");
            drawn = line.length();
        }
    }

    synchronized void clear() {
        if (drawn > 0) {
            System.err.print(" ".repeat(drawn) + "\r");
            drawn = 0;
        }
    }

    /** Leaves the last state on the screen. */
    synchronized void finish() {
        if (shown) {
            draw();
            System.err.println();
            drawn = 0;
        }
    }
}
