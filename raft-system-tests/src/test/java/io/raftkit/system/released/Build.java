package io.raftkit.system.released;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A checkout that Maven has built: this one, or that of a release. */
record Build(Path root) {
    static final Build CURRENT = new Build(Path.of("..").toAbsolutePath().normalize());

    private static final Pattern MODULE = Pattern.compile("<module>(raft-[a-z-]+)</module>");
    private static final Pattern VERSION = Pattern.compile("<version>(.+)</version>");

    List<String> modules() {
        return inPom(MODULE).toList();
    }

    /** The version in the POM, which is {@code 0.1.0-SNAPSHOT} for all releases up to 0.3.0. */
    String version() {
        return inPom(VERSION).findFirst().orElseThrow();
    }

    Path target(String module) {
        return root.resolve(module).resolve("target");
    }

    Path jar(String module) {
        return target(module).resolve(module + "-" + version() + ".jar");
    }

    /** The examples with all their libraries. */
    Path runnableJar() {
        return target("raft-examples").resolve("raft-examples.jar");
    }

    /** What the tests of a module depend on. The profile {@code releases} lists it. */
    List<Path> testDependencies(String module) throws IOException {
        String listed = Files.readString(target(module).resolve("test-dependencies.txt"));
        return Stream.of(listed.split(File.pathSeparator, -1)).map(Path::of).toList();
    }

    private Stream<String> inPom(Pattern pattern) {
        try {
            return pattern.matcher(Files.readString(root.resolve("pom.xml")))
                    .results()
                    .map(match -> match.group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
