import java.io.Serializable;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;

/**
 * The parts of a class file that can affect how other sources are compiled, as text.
 *
 * @param header the modifiers, type parameters and supertypes
 * @param members the fields, constants, methods and permitted subclasses
 */
record ClassApi(String header, String members) implements Serializable {
    /** The API of a local or anonymous class. */
    static final ClassApi NONE = new ClassApi("", "");

    static ClassApi of(byte[] classFile) {
        ClassModel type = ClassFile.of().parse(classFile);
        if (type.findAttribute(Attributes.enclosingMethod()).isPresent()) {
            return NONE;
        }
        // An annotation's retention, targets and defaults matter too, and it has no code to leave out.
        boolean annotation = type.flags().has(AccessFlag.ANNOTATION);
        return new ClassApi(
                headerOf(type), annotation ? new String(classFile, StandardCharsets.ISO_8859_1) : membersOf(type));
    }

    private static String headerOf(ClassModel type) {
        List<Integer> nestedFlags = type.findAttribute(Attributes.innerClasses()).stream()
                .flatMap(attribute -> attribute.classes().stream())
                .filter(inner -> inner.innerClass().equals(type.thisClass()))
                .map(inner -> inner.flagsMask())
                .toList();
        return describe(
                type,
                type.flags().flagsMask(),
                nestedFlags,
                names(type.superclass().stream().toList()),
                names(type.interfaces()));
    }

    private static String membersOf(ClassModel type) {
        StringJoiner text = new StringJoiner("\n");
        type.findAttribute(Attributes.permittedSubclasses()).ifPresent(it -> text.add(names(it.permittedSubclasses())));
        // Private fields count, because they give the order of a record's components.
        for (var field : type.fields()) {
            text.add(describe(field, field.flags().flagsMask(), field.fieldName(), field.fieldType()));
        }
        for (var method : type.methods()) {
            if (!method.flags().has(AccessFlag.PRIVATE)) {
                text.add(describe(method, method.flags().flagsMask(), method.methodName(), method.methodType()));
            }
        }
        return text.toString();
    }

    private static String describe(AttributedElement element, Object... parts) {
        StringJoiner text = new StringJoiner(" ").add(List.of(parts).toString());
        element.findAttribute(Attributes.signature())
                .ifPresent(it -> text.add(it.signature().stringValue()));
        element.findAttribute(Attributes.exceptions()).ifPresent(it -> text.add(names(it.exceptions())));
        element.findAttribute(Attributes.constantValue())
                .ifPresent(it -> text.add("=" + it.constant().constantValue()));
        return text.toString();
    }

    private static String names(List<ClassEntry> types) {
        return types.stream().map(ClassEntry::asInternalName).toList().toString();
    }
}
