package io.raftkit.system.released;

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

    Path commandLineJar() {
        return target("raft-cli").resolve("raftkit.jar");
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
