package io.raftkit.examples;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Commands for the JVMs that tests start. There are hundreds, and each runs for seconds: they do without the optimizing
 * compiler, and share an archive of loaded classes (CDS), which halves the processor time of a start.
 */
public final class Jvm {
    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));

    /** An archive has classes from jars only, which must be the beginning of the class path. */
    private static final List<String> JARS =
            CLASS_PATH.stream().filter(entry -> entry.endsWith(".jar")).toList();

    private static final List<String> JARS_FIRST =
            Stream.concat(JARS.stream(), CLASS_PATH.stream()).distinct().toList();

    private static final Path ARCHIVE = Path.of(
                    "target", "cds-%08x.jsa".formatted(Objects.hash(JARS, Runtime.version())))
            .toAbsolutePath();

    /** Creating the archive takes as long as several starts, so it does not pay for the few of the quick tier. */
    private static final int STARTS_WITHOUT_ARCHIVE = 4;

    private static final AtomicInteger STARTS = new AtomicInteger();

    private Jvm() {}

    /** The command that runs {@code program} with further options of the JVM. Add its arguments to the result. */
    public static List<String> command(Class<?> program, String... options) {
        // A JVM that cannot use the archive runs without it, and must not say so in the program's output.
        List<String> command = java(JARS_FIRST, "-Xlog:disable", "-Xlog:all=warning:stderr");
        if (STARTS.incrementAndGet() > STARTS_WITHOUT_ARCHIVE || isArchiveCurrent()) {
            requireArchive();
            command.add("-XX:SharedArchiveFile=" + ARCHIVE);
        }
        command.addAll(List.of(options));
        command.add(program.getName());
        return command;
    }

    private static List<String> java(List<String> classPath, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                String.join(File.pathSeparator, classPath)));
        command.addAll(List.of(arguments));
        return command;
    }

    /** The first JVM that needs the archive creates it. The others, and later builds with the same jars, reuse it. */
    private static synchronized void requireArchive() {
        try (FileChannel channel = FileChannel.open(Path.of(ARCHIVE + ".lock"), CREATE, WRITE)) {
            var _ = channel.lock(); // until the channel is closed
            if (!isArchiveCurrent()) {
                create(ARCHIVE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isArchiveCurrent() {
        long created = ARCHIVE.toFile().lastModified();
        return JARS.stream().noneMatch(jar -> new File(jar).lastModified() > created);
    }

    private static void create(Path archive) throws IOException {
        Path directory = Files.createTempDirectory(archive.getParent(), "cds");
        listClassesOfServer(directory);
        List<String> dump =
                java(JARS, "-Xshare:dump", "-XX:SharedClassListFile=classes", "-XX:SharedArchiveFile=" + archive);
        start(dump, directory).onExit().join();
        try (Stream<Path> files = Files.walk(directory)) {
            files.forEach(file -> file.toFile().deleteOnExit());
        }
    }

    private static void listClassesOfServer(Path directory) throws IOException {
        Files.writeString(
                directory.resolve("cluster.json"),
                "{\"1\": {\"id\": 1, \"addr\": \":%d\", \"http\": \":%d\"}}"
                        .formatted(LoopbackPorts.next(), LoopbackPorts.next()));
        List<String> command = java(JARS_FIRST, "-XX:DumpLoadedClassList=classes", Main.class.getName(), "server");
        command.addAll(List.of("--id=1", "--config=cluster.json", "--data=data", "--state=disk"));
        Process server = start(command, directory);
        try {
            Eventually.holds(
                    "the election of a single server in " + directory,
                    () -> !server.isAlive()
                            || Files.readString(directory.resolve("output")).contains("LEADER"));
        } finally {
            server.destroy();
            server.onExit().join();
        }
    }

    private static Process start(List<String> command, Path directory) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }
}
