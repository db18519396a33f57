package io.raftkit.testkit.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM options that the child of a kill contract inherits. */
@Tag("full")
class ChildProcessIT {
    /** {@code main} stands for the test's JVM, and {@code run} for its child. */
    static final class Options extends RunnerCheck implements ChildProcess.Program {
        public static void main(String[] arguments) throws IOException {
            try (ChildProcess child = new ChildProcess(Options.class, new Options(), Path.of(arguments[0]), 0)) {
                System.out.println(child.firstReport());
            }
        }

        @Override
        public void run(RunnerCheck contract, Path directory, int number) throws IOException {
            ChildProcess.report(ManagementFactory.getRuntimeMXBean()
                    .getInputArguments()
                    .toString()
                    .replace('\n', '|'));
            ChildProcess.awaitKill(this);
        }
    }

    @Test
    void childInheritsOnlyPropertiesAndAccessToModules(@TempDir Path directory) throws Exception {
        Path options = Files.writeString(directory.resolve("options"), """
            '-Dstore="a b" #C:\\\\new\\nline'
            --add-opens java.base/java.nio=ALL-UNNAMED
            --add-exports=java.base/sun.nio.ch=ALL-UNNAMED
            --enable-preview
            -Dcom.sun.management.jmxremote.ssl=true
            -Xmx77m
            """);
        Process test = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@" + options,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Options.class.getName(),
                        directory.resolve("store").toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(test.getInputStream().readAllBytes(), UTF_8);

        assertThat(test.waitFor()).as(output).isZero();
        assertThat(output)
                .contains(
                        "-Dstore=\"a b\" #C:\\new|line",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                        "--enable-preview")
                .doesNotContain("jmxremote", "-Xmx77m");
    }
}
