package io.ringrift.agent.durability;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A successful system call in strace's output.
 *
 * @param began the number of the line on which it began; the lines of all threads are in order
 * @param ended the number of the line on which it returned
 */
public record SystemCall(String thread, String name, String arguments, int began, int ended) {
    /** A question mark allows for architectures that lack the call. */
    private static final String TRACED = "openat,?mkdir,mkdirat,?rename,?renameat,renameat2,?unlink,unlinkat,?rmdir,"
            + "write,writev,pwrite64,sendto,ftruncate,fsync,fdatasync";

    private static final Pattern LINE = Pattern.compile("(\\d+) +(?:(\\w+)\\(|<\\.\\.\\. \\w+ resumed>)(.*)");
    private static final Pattern SUCCESS = Pattern.compile("\\) += \\d");
    private static final Pattern STRING = Pattern.compile("\"([^\"]*)\"");
    private static final Pattern DESCRIPTOR = Pattern.compile("\\d+<([^>]*)>");

    /** The prefix of a command whose calls are appended to the file. The command keeps its process id. */
    public static List<String> tracer(Path file) {
        return List.of(
                "strace", "-DfyA", "--seccomp-bpf", "-xx", "-s2048", "--signal=none", "--trace=" + TRACED, "-o" + file);
    }

    /** Returns the calls in the least favourable order: a sync counts when it returns, and all else when it begins. */
    static List<SystemCall> read(Path file) throws IOException {
        List<SystemCall> calls = new ArrayList<>();
        Map<String, SystemCall> latest = new HashMap<>();
        int number = 0;
        for (String text : Files.readAllLines(file)) {
            number++;
            Matcher line = LINE.matcher(text);
            if (!line.matches()) {
                continue;
            }
            String thread = line.group(1);
            if (line.group(2) != null) {
                latest.put(thread, new SystemCall(thread, line.group(2), line.group(3), number, number));
            }
            if (SUCCESS.matcher(text).find()) {
                SystemCall start = latest.get(thread);
                calls.add(new SystemCall(thread, start.name, start.arguments, start.began, number));
            }
        }
        calls.sort(Comparator.comparingInt(call -> call.name.endsWith("sync") ? call.ended : call.began));
        return calls;
    }

    /** The path or socket of the first argument; empty if that is no descriptor. */
    String target() {
        Matcher descriptor = DESCRIPTOR.matcher(arguments);
        return descriptor.lookingAt() ? decode(descriptor.group(1)) : "";
    }

    Path path(int index) {
        return Path.of(strings().get(index));
    }

    /** The beginning of what was written, with one character for each byte. */
    String data() {
        return String.join("", strings());
    }

    private List<String> strings() {
        return STRING.matcher(arguments)
                .results()
                .map(found -> decode(found.group(1)))
                .toList();
    }

    private static String decode(String escaped) {
        return new String(HexFormat.of().parseHex(escaped.replace("\\x", "")), StandardCharsets.ISO_8859_1);
    }
}
