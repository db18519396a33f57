package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles random classes, and sends a value of each through both Jacksons. The value arrives equal if all its parts
 * are sound, and is refused otherwise. {@code -Draftkit.seed} chooses other classes.
 */
class JsonGeneratedTypesTest {
    private static final int CLASSES = 150;

    /** A piece of source. {@code isSound} is false if JSON would change the value. */
    private record Source(String type, String value, boolean isSound) {}

    private static final List<Source> LEAVES = List.of(
            new Source("Long", "5L", true),
            new Source("String", "\"a\"", true),
            new Source("BigDecimal", "new BigDecimal(\"1.50\")", true),
            new Source("LocalDate", "LocalDate.of(2020, 1, 2)", true),
            new Source("Object", "(Object) List.of(5, 0.5, 1L << 40, Map.of(\"a\", true))", true),
            new Source("Number", "(Number) 0.5", true),
            new Source("Base", "new Base()", true),
            new Source("SortedSet<String>", "sorted(null)", true),
            new Source("Object", "(Object) 5L", false),
            new Source("Object", "(Object) Set.of(1)", false),
            new Source("Number", "(Number) new BigDecimal(\"1.50\")", false),
            new Source("Base", "(Base) new Derived()", false),
            new Source("SortedSet<String>", "sorted(Comparator.reverseOrder())", false),
            new Source("Dated", "new Dated(LocalDate.of(2020, 1, 2))", false));

    /** Ways to declare the field {@code f#} of the type {@code $}. The last two lose its value. */
    private static final List<String> FIELDS = List.of(
            "public $ f#;",
            "@JsonProperty private $ f#;",
            "@JsonProperty(\"other#\") private $ f#;",
            "private $ f#; public $ getF#() { return f#; }",
            "private $ f#; public $ getF#() { return f#; } public void setF#($ value) { f# = value; }",
            "public $ f#; private transient int memo#; @JsonIgnore private int local#;",
            "private $ f#;",
            "private $ f#; public $ f#() { return f#; }");

    private static final String HEAD = """
            import com.fasterxml.jackson.annotation.*;
            import java.math.*;
            import java.time.*;
            import java.util.*;

            public class Types {
                public static class Base { public int a = 1; public String toString() { return "Base"; } }
                public static class Derived extends Base { public String toString() { return "Derived"; } }
                public record Dated(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}
                public record Box<T>(T content) {}

                static SortedSet<String> sorted(Comparator<String> order) {
                    SortedSet<String> set = new TreeSet<>(order);
                    set.addAll(List.of("a", "b"));
                    return set;
                }
            """;

    private final long seed = Long.getLong("raftkit.seed", 0);
    private final Random random = new Random(seed);
    private final List<Source> classes = new ArrayList<>();
    private final StringBuilder source = new StringBuilder(HEAD);

    @Test
    void valueIsRefusedOrArrivesEqual(@TempDir Path directory) throws Exception {
        while (classes.size() < CLASSES) {
            classes.add(declare("T" + classes.size()));
        }
        try (URLClassLoader loader = compile(directory)) {
            for (Source each : classes) {
                Class<?> type = loader.loadClass("Types$" + each.type());
                for (Flavour flavour : List.of(Flavour.JACKSON_2, Flavour.JACKSON_3)) {
                    assertThat(arrives(flavour, type, type.getMethod("make").invoke(null)))
                            .as("seed %d, %s, %s in %s", seed, flavour, each.type(), source)
                            .isEqualTo(each.isSound());
                }
            }
        }
        assertThat(classes.stream().filter(Source::isSound).count()).isBetween(CLASSES / 5L, CLASSES * 4L / 5);
    }

    /** False if the type or the value is refused. */
    private static <T> boolean arrives(Flavour flavour, Class<T> type, Object value) {
        Codec<T> codec;
        Bytes sent;
        try {
            codec = flavour.of(type);
            sent = new Protocol<>(codec, Codec.TEXT, Codec.TEXT).command(type.cast(value));
        } catch (IllegalArgumentException _) {
            return false;
        }
        assertThat(codec.check(sent)).isZero();
        assertThat(Flavour.command(codec, sent)).usingRecursiveComparison().isEqualTo(value);
        assertThat(Flavour.command(codec, sent))
                .as("the order and the subclasses")
                .hasToString(value.toString());
        return true;
    }

    private Source declare(String name) {
        boolean isRecord = random.nextInt(3) == 0;
        boolean isSound = true;
        List<String> fields = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = random.nextInt(2); i >= 0; i--) {
            Source type = type(0);
            int style = isRecord ? 0 : random.nextInt(FIELDS.size());
            String field = isRecord ? "$ f#" : FIELDS.get(style);
            fields.add(field.replace("$", type.type()).replace("#", "" + fields.size()));
            values.add(type.value());
            isSound &= type.isSound() && style < FIELDS.size() - 2;
        }
        if (isRecord) {
            source.append("public record %s(%s) { public static %1$s make() { return new %1$s(%s); } }\n"
                    .formatted(name, String.join(", ", fields), String.join(", ", values)));
        } else {
            String assignments = IntStream.range(0, values.size())
                    .mapToObj(i -> "made.f%d = %s;".formatted(i, values.get(i)))
                    .collect(Collectors.joining());
            source.append("""
                    public static class %s {
                        %s
                        public static %1$s make() { %1$s made = new %1$s(); %s return made; }
                        public String toString() { return ""%s; }
                    }
                    """.formatted(
                            name, String.join(" ", fields), assignments, values.size() == 1 ? " + f0" : " + f0 + f1"));
        }
        return new Source(name, name + ".make()", isSound);
    }

    private Source type(int depth) {
        int choice = random.nextInt(depth < 2 ? 10 : 5);
        if (choice < 5) {
            List<Source> known = choice == 0 && !classes.isEmpty() ? classes : LEAVES;
            return known.get(random.nextInt(known.size()));
        }
        Source inner = type(depth + 1);
        String[] container = switch (choice) {
            case 5, 6 -> new String[] {"List<$>", "Collections.singletonList(#)"};
            case 7 -> new String[] {"Map<String, $>", "Map.of(\"k\", #)"};
            case 8 -> new String[] {"Box<Optional<$>>", "new Box<>(Optional.of(#))"};
            default -> new String[] {"Box<$>", "new Box<>(#)"};
        };
        return new Source(
                container[0].replace("$", inner.type()), container[1].replace("#", inner.value()), inner.isSound());
    }

    private URLClassLoader compile(Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("Types.java"), source + "}");
        String[] arguments = {"-proc:none", "-cp", System.getProperty("java.class.path"), file.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }
}
