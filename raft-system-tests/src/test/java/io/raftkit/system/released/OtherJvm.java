package io.raftkit.system.released;

import java.nio.file.Path;
import java.util.List;

/** JVMs with another class path than the test's, which cannot share the archive of {@link io.raftkit.examples.Jvm}. */
final class OtherJvm {
    private OtherJvm() {}

    static ProcessBuilder of(String classPath, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder =
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath);
        builder.command().addAll(List.of(arguments));
        return builder.redirectErrorStream(true);
    }
}
