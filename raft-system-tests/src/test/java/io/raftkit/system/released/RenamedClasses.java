package io.raftkit.system.released;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/** Gives internal classes their present names in the class files of a release, so that its tests still link. */
final class RenamedClasses extends Remapper {
    private static final Path LIST = Path.of("released/renamed.txt");

    private final Map<String, String> newNames;

    RenamedClasses() throws IOException {
        super(Opcodes.ASM9);
        newNames = Files.readAllLines(LIST).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.replace('.', '/').split(" ", 2))
                .collect(Collectors.toMap(names -> names[0], names -> names[1]));
    }

    @Override
    public String map(String internalName) {
        String outermost = internalName.replaceFirst("\\$.*", "");
        return newNames.getOrDefault(outermost, outermost) + internalName.substring(outermost.length());
    }

    /** Leaves the release's jars as they are. */
    void applyTo(Build release) throws IOException {
        for (String module : release.modules()) {
            applyTo(release.target(module).resolve("classes"));
            applyTo(release.target(module).resolve("test-classes"));
        }
    }

    private void applyTo(Path classes) throws IOException {
        if (!Files.isDirectory(classes)) {
            return;
        }
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                if (newNames.keySet().stream().anyMatch(new String(bytes, StandardCharsets.ISO_8859_1)::contains)) {
                    ClassReader reader = new ClassReader(bytes);
                    ClassWriter writer = new ClassWriter(0);
                    reader.accept(new ClassRemapper(writer, this), 0);
                    Files.delete(file);
                    Path renamed = classes.resolve(map(reader.getClassName()) + ".class");
                    Files.createDirectories(renamed.getParent());
                    Files.write(renamed, writer.toByteArray());
                }
            }
        }
    }
}
