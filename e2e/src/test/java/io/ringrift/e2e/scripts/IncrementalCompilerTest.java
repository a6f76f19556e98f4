package io.ringrift.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compiler of hack/unit leaves no stale class. */
class IncrementalCompilerTest {
    @TempDir
    static Path compiler;

    @TempDir
    Path module;

    @BeforeAll
    static void buildTheCompiler() {
        String sources = Tools.project("hack/incremental").toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-d",
                                compiler.toString(),
                                "-cp",
                                sources,
                                sources + "/IncrementalCompiler.java"))
                .isZero();
    }

    @Test
    void aMethodBodyIsCompiledAloneAndAConstantReachesEveryCopy() throws Exception {
        write("main", "First", "class First { static final String TEXT = \"old\"; void run() {} }");
        write("main", "Second", "class Second { static final String TEXT = First.TEXT + 2; }");
        write("test", "Third", "class Third { String text = Second.TEXT; }");
        compile(0);

        write(
                "main",
                "First",
                "class First { static final String TEXT = \"old\"; void run() { new Thread(() -> {}) {}; } }");
        assertThat(compile(0)).containsOnlyOnce("Compiling").contains("1 of the main");

        write("main", "First", "class First { static final String TEXT = \"new\"; }");
        compile(0);
        assertThat(module.resolve("out/test-classes/p/Third.class"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("new2");
        assertThat(module.resolve("out/classes/p/First$1.class")).doesNotExist();
    }

    @Test
    void unchangedUsersOfAChangedApiFailOnEveryRun() throws Exception {
        write("main", "Base", "class Base { void run() {} }");
        write("main", "Derived", "class Derived extends Base {}");
        write("main", "Item", "class Item implements Cloneable {}");
        write("main", "Factory", "interface Factory { Derived make(); }");
        write("main", "Store", "interface Store { java.util.List<Item> all(); }");
        write("main", "Color", "enum Color { RED }");
        write("main", "Gone", "class Gone {}");
        write("test", "Inherits", "class Inherits { void use(Factory f) { f.make().run(); } }");
        write("test", "Passes", "class Passes { Iterable<? extends Cloneable> use(Store s) { return s.all(); } }");
        write("test", "Names", "class Names { Object use() { return Color.RED; } }");
        write("test", "Erases", "class Erases { Object use() { return java.util.List.<Gone>of(); } }");
        compile(0);

        write("main", "Base", "class Base { void run(int times) {} }");
        write("main", "Item", "class Item {}");
        write("main", "Color", "enum Color { BLUE }");
        Files.delete(module.resolve("src/main/p/Gone.java"));

        for (int run = 0; run < 2; run++) {
            assertThat(compile(1)).contains("Inherits.java:", "Passes.java:", "Names.java:", "Erases.java:");
        }
    }

    private void write(String kind, String name, String source) throws IOException {
        Path directory = Files.createDirectories(module.resolve("src/" + kind + "/p"));
        Files.writeString(directory.resolve(name + ".java"), "package p; " + source);
    }

    private String compile(int expectedStatus) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        compiler.toString(),
                        "IncrementalCompiler",
                        "out",
                        "src/main:src/test",
                        "none")
                .directory(module.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(expectedStatus);
        return output;
    }
}
