package io.raftkit.server.setup;

import io.raftkit.model.Endpoint;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file {@code owner} of a data directory. It keeps out other nodes, and other applications, which would apply
 * foreign commands and replace the data by their next snapshot.
 *
 * @param server the first line, such as {@code node=n1} or {@code host=n1}
 * @param machine the class of the state machine or, for a host, any class of the application; may be empty
 * @param application the name that the application has given itself; may be empty
 */
public record OwnerFile(String server, String machine, String application) {
    static final String NAME = "owner";
    static final String HOST = "host=";

    private static final String MACHINE = "machine=";
    private static final String APPLICATION = "application=";

    /** The class that is assumed if an owner file names none. Only the example server ever wrote such files. */
    private static final String EXAMPLE = "io.raftkit.examples.kv.KeyValueStore";

    /** Classes that do not tell which application they run: none, RaftKit's wrappers, the JDK's, and proxies. */
    private static final Pattern ANONYMOUS = Pattern.compile(
            "|io\\.raftkit\\.(StateMachines|typed\\.\\w*ProtocolStateMachine)|java\\..*|.*\\$Proxy[0-9]+");

    /** An owner file that names only the server, so that any application may use the directory. */
    static OwnerFile of(String server) {
        return new OwnerFile(server, "", "");
    }

    /** Returns the name of an application if it is valid. */
    public static String checkName(String name) {
        if (!name.matches("[\\p{L}\\p{N}._-]{1,100}")) {
            throw new IllegalArgumentException(
                    "an application's name must have 1 to 100 letters, digits, '.', '_' or '-', not '"
                            + Endpoint.printable(name) + "'");
        }
        return name;
    }

    /** The class to record; for a lambda, the class around it. */
    public static String classOf(Object application) {
        return application.getClass().getName().replaceFirst("\\$\\$Lambda.*", "");
    }

    /**
     * This file, updated for the starting application. A JDK class, such as a composed function, does not identify an
     * application, so the recorded class is kept in that case.
     */
    OwnerFile usedBy(String type, String name) {
        return new OwnerFile(server, type.startsWith("java.") ? machine : type, name);
    }

    static OwnerFile in(Path directory) throws IOException {
        List<String> lines = Files.readAllLines(directory.resolve(NAME));
        return new OwnerFile(
                lines.isEmpty() ? "" : lines.getFirst(),
                value(lines, MACHINE).orElse(EXAMPLE),
                value(lines, APPLICATION).orElse(""));
    }

    private static Optional<String> value(List<String> lines, String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst();
    }

    /**
     * Checks that the data belongs to this application. If a name is recorded, only the name is compared. Otherwise the
     * classes' packages are compared, so that a class may be renamed, or replaced by a state machine that keeps its
     * state on disk.
     *
     * @param former the application name or class whose data this application takes over; may be empty
     */
    void requireSameApplication(Path directory, String type, String name, String former) {
        boolean isNamed = !application.isEmpty();
        String last = isNamed ? application : machine;
        if (last.equals(former) || (isNamed ? application.equals(name) : mayBe(type))) {
            return;
        }
        if (isNamed && name.isEmpty()) {
            throw BadInputException.of(
                    "{} contains the data of the application {}: if this is that application, set {applicationName};"
                            + " otherwise name another directory with {directory}",
                    directory,
                    Endpoint.printable(last));
        }
        throw BadInputException.of(
                "{} contains the data of {}, but this server runs {}: name another directory with {directory} or, if it"
                        + " understands those commands and snapshots, set {formerMachine} to {}",
                directory,
                Endpoint.printable(last),
                isNamed ? name : type,
                Endpoint.printable(last));
    }

    private boolean mayBe(String other) {
        return ANONYMOUS.matcher(machine).matches()
                || ANONYMOUS.matcher(other).matches()
                || packageOf(machine).equals(packageOf(other))
                || (server.startsWith(HOST) && isInThisProgram(machine));
    }

    /**
     * Whether the recorded class or its package is on the class path. This lenient check lets a host's setup code move
     * anywhere within its program.
     */
    private static boolean isInThisProgram(String type) {
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), OwnerFile.class.getClassLoader());
        return Stream.of(type.replace('.', '/') + ".class", packageOf(type).replace('.', '/'))
                .anyMatch(path -> !path.isEmpty() && loader.getResource(path) != null);
    }

    private static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('.') + 1);
    }

    void writeTo(Path directory) throws IOException {
        Path draft = directory.resolve(NAME + ".new");
        Files.writeString(
                draft,
                server + "\n" + MACHINE + machine + "\n"
                        + (application.isEmpty() ? "" : APPLICATION + application + "\n"),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE,
                StandardOpenOption.SYNC);
        DurableFiles.rename(draft, directory.resolve(NAME));
    }
}
