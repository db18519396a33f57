package io.raftkit.system.released;

import java.io.File;
import java.nio.file.Path;
import java.util.List;

/** JVMs with another class path than the test's, which cannot share the archive of {@link io.raftkit.examples.Jvm}. */
final class OtherJvm {
    private OtherJvm() {}

    /** Runs a class of these tests with the libraries of a build. */
    static ProcessBuilder program(Build build, Class<?> main, String... arguments) {
        String classPath = build.runnableJar()
                + File.pathSeparator
                + Build.CURRENT.target("raft-system-tests").resolve("test-classes");
        ProcessBuilder builder = of(classPath, "-Xmx128m", main.getName());
        builder.command().addAll(List.of(arguments));
        return builder;
    }

    static ProcessBuilder of(String classPath, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder =
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath);
        builder.command().addAll(List.of(arguments));
        return builder.redirectErrorStream(true);
    }
}
