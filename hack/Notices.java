import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Collects the licences and notices of a program's libraries, which would overwrite each other in its jar. The arguments
 * are the program's name, its class path, and the file to write.
 */
final class Notices {
    private static final Pattern NOTICE = Pattern.compile("(?i)(META-INF/.*)?(LICEN[CS]E|NOTICE)[^/]*(?<!\\.class)");

    private Notices() {}

    public static void main(String[] arguments) throws IOException {
        var out = new StringBuilder(arguments[0] + " contains parts of these libraries. Their notices and licences follow, each text once.\n\n");
        Map<String, String> headings = new LinkedHashMap<>();
        for (String path : arguments[1].split(File.pathSeparator)) {
            if (path.endsWith(".jar")) {
                String library = new File(path).getName().replaceFirst("\\.jar$", "");
                out.append(library).append('\n');
                collect(path, library, headings);
            }
        }
        headings.forEach((text, heading) -> out.append('\n').append(heading).append('\n').append(text).append('\n'));
        Files.writeString(Path.of(arguments[2]), out);
    }

    private static void collect(String path, String library, Map<String, String> headings) throws IOException {
        try (var jar = new ZipFile(path)) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (NOTICE.matcher(entry.getName()).matches()) {
                    String text = new String(jar.getInputStream(entry).readAllBytes(), UTF_8);
                    headings.merge(text, "======== " + library + ": " + entry.getName() + "\n", String::concat);
                }
            }
        }
    }
}
