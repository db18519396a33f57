package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.structure.Boundaries;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Reads the public and protected API of a build with {@code javap}, which needs none of the optional libraries. */
final class Signatures {
    private static final Pattern TYPE = Pattern.compile("(?m)^(.*?(?:class|interface) ([\\w.$]+).*) \\{$([^}]*)}");
    private static final Pattern SUPERCLASS = Pattern.compile(" extends (io\\.raftkit[\\w.$]+)");
    private static final Pattern NOISE = Pattern.compile("\\b(?:[a-z][a-z0-9]*\\.)+(?=[A-Z])|public |synchronized |;");
    private static final Pattern OF_OBJECT = Pattern.compile(" (?:toString\\(|hashCode\\(|equals\\(Object)\\)");

    private record Type(String declaration, String members) {}

    private final Map<String, Type> types = new HashMap<>();

    private Signatures(String printed) {
        TYPE.matcher(printed).results().forEach(t -> types.put(t.group(2), new Type(t.group(1), t.group(3))));
    }

    static SortedSet<Signature> of(Build build) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-protected"));
        for (String module : build.modules()) {
            Path classes = build.target(module).resolve("classes");
            try (Stream<Path> files = Files.walk(classes)) {
                files.filter(file -> isApi(classes.relativize(file))).forEach(file -> arguments.add(file.toString()));
            }
        }
        StringWriter printed = new StringWriter();
        PrintWriter output = new PrintWriter(printed);
        int status =
                ToolProvider.findFirst("javap").orElseThrow().run(output, output, arguments.toArray(String[]::new));
        assertThat(status).as(printed::toString).isZero();
        return new Signatures(printed.toString()).visible();
    }

    private static boolean isApi(Path file) {
        String name = file.toString().replace(File.separatorChar, '.');
        return name.endsWith(".class") && Boundaries.isApi(name.substring(0, name.lastIndexOf('.')));
    }

    private SortedSet<Signature> visible() {
        SortedSet<Signature> all = new TreeSet<>();
        types.forEach((name, type) -> {
            if (isPublic(name)) {
                Stream.concat(Stream.of(type.declaration()), members(type))
                        .map(line -> NOISE.matcher(line).replaceAll("").strip())
                        .filter(line ->
                                !line.isEmpty() && !OF_OBJECT.matcher(line).find())
                        .forEach(line -> all.add(new Signature(name, line)));
            }
        });
        return all;
    }

    /** Includes the members of superclasses that are not public themselves. */
    private Stream<String> members(Type type) {
        Matcher superclass = SUPERCLASS.matcher(type.declaration());
        Type parent = superclass.find() ? types.get(superclass.group(1)) : null;
        return parent == null || isPublic(superclass.group(1))
                ? type.members().lines()
                : Stream.concat(type.members().lines(), members(parent));
    }

    private boolean isPublic(String name) {
        int nested = name.lastIndexOf('$');
        return Objects.requireNonNull(types.get(name), name).declaration().startsWith("public ")
                && (nested < 0 || isPublic(name.substring(0, nested)));
    }
}
