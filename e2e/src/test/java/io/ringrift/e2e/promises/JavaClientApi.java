package io.ringrift.e2e.promises;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Types;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Lists the public types and members of the Java client, as the compiler sees them in the sources. */
final class JavaClientApi {
    private static final String PACKAGE = "io.ringrift.client";

    private final Set<String> lines = new TreeSet<>();
    private final Types types;

    private JavaClientApi(Types types) {
        this.types = types;
    }

    /** Returns no lines if the tree has no Java client. */
    static Set<String> of(Path tree) throws IOException {
        Path sources = tree.resolve("clients/java/src/main/java");
        if (!Files.isDirectory(sources)) {
            return Set.of();
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
                Stream<Path> all = Files.walk(sources)) {
            List<Path> files =
                    all.filter(file -> file.toString().endsWith(".java")).toList();
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(files));
            JavaClientApi api = new JavaClientApi(task.getTypes());
            task.analyze().forEach(api::add);
            return api.lines;
        }
    }

    private void add(Element element) {
        if (!element.getModifiers().contains(Modifier.PUBLIC)) {
            return;
        }
        if (element instanceof TypeElement type) {
            addType(type);
            return;
        }
        String prefix = element.getModifiers().contains(Modifier.STATIC) ? "static " : "";
        String suffix = element instanceof ExecutableElement method
                ? method.getReturnType()
                        + (method.getThrownTypes().isEmpty() ? "" : " throws " + method.getThrownTypes())
                : element.asType().toString();
        line(element.getEnclosingElement() + ": " + prefix + element + ": " + suffix);
    }

    private void addType(TypeElement type) {
        addSupertypes(type, type.asType());
        type.getEnclosedElements().forEach(this::add);
        if (type.getKind().isInterface()) {
            // One more abstract method would break every implementation.
            line(type + " is implemented by "
                    + ElementFilter.methodsIn(type.getEnclosedElements()).stream()
                            .filter(method -> method.getModifiers().contains(Modifier.ABSTRACT))
                            .map(Object::toString)
                            .sorted()
                            .toList());
        }
    }

    private void addSupertypes(TypeElement type, TypeMirror below) {
        for (TypeMirror above : types.directSupertypes(below)) {
            line(type + " is a " + above);
            addSupertypes(type, above);
        }
    }

    private void line(String text) {
        lines.add(text.replace(PACKAGE + ".", "").replace("java.lang.", ""));
    }
}
