package io.raftkit.bench.compare;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectMapper;

/**
 * A contender (a library to measure) on another build of RaftKit, such as {@code raftkit-json@old/raft-bench.jar}.
 *
 * <p>Its JVMs get the benchmark's classes and their Jackson from this build, so that load and instruments are the same
 * for all builds. They get no other class of this build: a module that the other build lacks is an error, and never a
 * mix of versions.
 */
public final class OtherBuild implements RaftLibrary {
    static final String SEPARATOR = "@";

    private final String name;
    private final RaftLibrary library;
    private final List<String> jars;
    private final Settings settings;

    OtherBuild(String name) {
        this.name = name;
        this.library = libraryOf(name);
        if (!(library instanceof RaftKitLibrary || library instanceof RaftKitServer)) {
            throw new UsageException("only RaftKit can come from another build, not " + library.name());
        }
        this.jars = List.of(name.substring(name.indexOf(SEPARATOR) + 1).split(File.pathSeparator, -1));
        for (String jar : jars) {
            if (!new File(jar).exists()) {
                throw new UsageException("no file " + jar + " for the contender " + name);
            }
        }
        this.settings =
                settingsOf(jars.getFirst(), "raft-bench.jar", library.settings().tuning());
    }

    /**
     * Finds a library by name, ignoring any {@code @JAR} suffix. For a JVM that already has that jar on its class path.
     */
    public static RaftLibrary libraryOf(String contender) {
        return RaftLibrary.named(contender.split(SEPARATOR, 2)[0]);
    }

    /** The settings of the RaftKit in a jar. Errors ask for a jar with the {@code expected} name. */
    public static Settings settingsOf(String jar, String expected, String tuning) {
        String defaults = "as in that build";
        return new Settings("RaftKit " + versionIn(jar, expected), defaults, defaults, defaults, tuning);
    }

    private static String versionIn(String jar, String expected) {
        String advice = ": name the " + expected + " of the other build";
        try (JarFile file = new JarFile(jar)) {
            Manifest manifest = file.getManifest();
            if (manifest == null || file.getEntry("io/raftkit/RaftNode.class") == null) {
                throw new UsageException(jar + " does not contain RaftKit" + advice);
            }
            return Objects.requireNonNullElse(
                    manifest.getMainAttributes().getValue("Implementation-Version"), "unknown");
        } catch (IOException e) {
            throw new UsageException("cannot read " + jar + " as a jar (" + e.getMessage() + ")" + advice);
        }
    }

    /**
     * The whole class path of the JVMs that run the other build. The first entry is a temporary jar with the
     * benchmark's classes, which is deleted when this JVM exits.
     */
    @Override
    public List<String> classPath() {
        try {
            return Stream.concat(Stream.of(packBenchmark().toString()), jars.stream())
                    .toList();
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("cannot copy the benchmark's classes for " + name, e);
        }
    }

    private Path packBenchmark() throws IOException, URISyntaxException {
        Path target = Files.createTempFile("raft-bench-", ".jar");
        target.toFile().deleteOnExit();
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
            copy(OtherBuild.class, "io/raftkit/bench", out);
            copy(JsonParser.class, "tools/jackson/core", out);
            copy(ObjectMapper.class, "tools/jackson/databind", out);
            if (!(library instanceof RaftKitWithAdapters)) { // the other build may not list this contender
                out.putNextEntry(new ZipEntry("META-INF/services/" + RaftLibrary.class.getName()));
                out.write(library.getClass().getName().getBytes(StandardCharsets.UTF_8));
            }
        }
        return target;
    }

    /** Copies a folder from the jar or directory of a class. */
    private static void copy(Class<?> type, String folder, ZipOutputStream out) throws IOException, URISyntaxException {
        Path source =
                Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(source)) {
            copy(source, folder, out);
        } else {
            try (FileSystem jar = FileSystems.newFileSystem(source)) {
                copy(jar.getPath("/"), folder, out);
            }
        }
    }

    private static void copy(Path root, String folder, ZipOutputStream out) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(folder))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new ZipEntry(root.relativize(file).toString().replace(File.separatorChar, '/')));
                Files.copy(file, out);
            }
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Settings settings() {
        return settings;
    }

    @Override
    public Member start(MemberConfig config) throws Exception {
        return library.start(config);
    }

    @Override
    public Host startHost(MemberConfig config, int count) throws Exception {
        return library.startHost(config, count);
    }

    @Override
    public boolean worksWith(int clients) {
        return library.worksWith(clients);
    }

    @Override
    public List<String> jvmOptions() {
        return library.jvmOptions();
    }

    @Override
    public boolean hasGroups() {
        return library.hasGroups();
    }

    @Override
    public Set<ReadLevel> reads() {
        return library.reads();
    }

    @Override
    public boolean hasTls() {
        return library.hasTls();
    }

    @Override
    public boolean worksThroughProxy() {
        return library.worksThroughProxy();
    }
}
