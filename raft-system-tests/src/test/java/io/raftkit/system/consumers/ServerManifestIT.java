package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.fixtures.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts example servers as raft-examples/kv.yaml does, with other ports. */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class ServerManifestIT {
    private static final Path MANIFEST = SeparateMaven.ROOT.resolve("raft-examples/kv.yaml");

    @TempDir
    private Path directory;

    @Test
    void podsStartDespiteAStaleRecordAndServeWithoutARisk() throws Exception {
        try (Pods pods = new Pods(MANIFEST, directory)) {
            String port = pods.find("\"http\": \"0.0.0.0:(\\d+)");
            pods.publish(List.of(0, 0, 2)); // the first pod has the former address of the second
            start(pods, 0);
            start(pods, 2);
            pods.awaitProbes(0, port, "startup", "liveness");
            pods.awaitProbes(2, port, "startup", "liveness");

            pods.publish(Pods.ALL);
            start(pods, 1);
            pods.awaitProbes(1, port, "startup", "liveness");
            assertThat(pods.get(1, "/health/serving").body()).contains("raftkit init --data ");
            String data = pods.mount(0, "data").toString();
            assertThat(io.raftkit.cli.Main.commandLine().execute("init", "--data", data))
                    .isZero();
            for (int pod : Pods.ALL) {
                pods.awaitProbes(pod, port, "startup", "liveness", "readiness");
                assertThat(pods.get(pod, "/status").body()).contains("\"risks\":[]");
            }
        }
    }

    /** The first process of a container ignores SIGTERM unless it has a handler. */
    @Test
    void idlePodOfTheManualHandlesSigterm() throws Exception {
        Matcher idle = Pattern.compile("\"args\": \\[\"(.*?)\"]")
                .matcher(Files.readString(SeparateMaven.ROOT.resolve("docs/operations/KUBERNETES.md")));
        assertThat(idle.find()).isTrue();
        try (Pods pods = new Pods(MANIFEST, directory)) {
            pods.start(0, "sh", "-c", idle.group(1).translateEscapes());
            Process shell = pods.process(0);
            ProcessHandle sleep = Eventually.returns(
                    "a shell that waits", () -> shell.children().findAny());
            try {
                shell.destroy();
                assertThat(shell.waitFor()).as("143 without a handler").isZero();
            } finally {
                sleep.destroyForcibly();
            }
        }
    }

    private static void start(Pods pods, int pod) throws IOException {
        String cluster = pods.find("cluster.json: \\|(.*?)---").replace(":6000", ":" + pods.raftPort);
        String launcher = "#!/bin/sh\nexec '" + String.join("' '", Jvm.command(Main.class)) + "' \"$@\"";
        write(pods.mount(pod, "config").resolve("cluster.json"), cluster, "rw-r--r--");
        write(pods.mount(pod, "admin").resolve("token"), "admin-" + Pods.TOKEN, "r--r-----");
        write(pods.mount(pod, "client").resolve("token"), Pods.TOKEN, "r--r-----");
        write(pods.root(pod).resolve("raftkit"), launcher, "rwx------");
        assertThat(pods.find("command: \\[(.*?)]")).isEqualTo("sh, -c");
        pods.start(
                pod,
                "sh",
                "-c",
                pods.argument().replace(" /", " ./") + " --http " + pods.address(pod) + ":" + pods.httpPort);
    }

    private static void write(Path file, String text, String mode) throws IOException {
        SeparateMaven.write(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }
}
