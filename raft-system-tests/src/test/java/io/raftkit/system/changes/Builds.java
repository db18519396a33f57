package io.raftkit.system.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.testkit.upgrade.run.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The compiled applications before and after each refactoring, each in a package of its own. */
final class Builds implements AutoCloseable {
    static final Path RESOURCES = Path.of("src/test/resources/changes");

    /** Fewer than a scenario sends before its first snapshot. */
    private static final int EARLY_COMMANDS = 5;

    enum Place {
        COMMAND,
        STATE
    }

    /** What the user has thought of: all that the manual says, only a higher version, or nothing. */
    enum Care {
        DECLARED,
        VERSION_ONLY,
        FORGOTTEN
    }

    record Row(Refactoring refactoring, Place place, Care care) {
        static List<Row> all() {
            return Stream.of(Refactoring.values())
                    .flatMap(refactoring -> Stream.of(Place.values())
                            .flatMap(place -> Stream.of(Care.values()).map(care -> new Row(refactoring, place, care))))
                    .toList();
        }

        boolean isDeclared() {
            return care == Care.DECLARED;
        }

        @Override
        public String toString() {
            return "%-21s %-7s %-12s".formatted(refactoring, place, care);
        }
    }

    private final String template = Files.readString(RESOURCES.resolve("ledger.txt"));
    private final Map<String, String> packagesBySource = new HashMap<>();
    private final Map<String, Ledger> ledgers = new ConcurrentHashMap<>();
    private final URLClassLoader loader;

    Builds(Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
        for (Row row : Row.all()) {
            for (String source : List.of(source(row, false), source(row, true))) {
                String name = "build" + packagesBySource.size();
                if (packagesBySource.putIfAbsent(source, name) == null) {
                    Path file = Files.createDirectory(directory.resolve(name)).resolve("Ledgers.java");
                    arguments.add(Files.writeString(file, "package " + name + "; " + source)
                            .toString());
                }
            }
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(status).as("%s", errors).isZero();
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, Builds.class.getClassLoader());
    }

    private String source(Row row, boolean isNew) {
        return isNew
                ? row.refactoring().after(template, row.isDeclared())
                : row.refactoring().before(template, row.isDeclared());
    }

    /** For one run. Its clients send each kind of booking in turn. */
    Version version(Row row, boolean isNew) {
        String type = packagesBySource.get(source(row, isNew))
                + (row.place() == Place.STATE ? ".Ledgers$InState" : ".Ledgers$InCommand");
        Ledger ledger = ledgers.computeIfAbsent(type, this::create);
        AtomicInteger sent = new AtomicInteger();
        return new Version(
                isNew && row.care() != Care.FORGOTTEN ? 2 : 1,
                directory -> ledger.stateMachine(),
                random -> ledger.command(sent.incrementAndGet(), !isNew && sent.get() <= EARLY_COMMANDS),
                random -> Bytes.EMPTY);
    }

    private Ledger create(String type) {
        try {
            return loader.loadClass(type)
                    .asSubclass(Ledger.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
