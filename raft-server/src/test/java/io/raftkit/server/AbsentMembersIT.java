package io.raftkit.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Endpoint;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class AbsentMembersIT {
    private static boolean areNotStarted(String self, String missing, Executor threads) {
        List<Endpoint> others = List.of(Endpoint.parse("other=" + missing));
        return new AbsentMembers(Endpoint.parse("self=" + self), threads)
                .areNotStarted(others, others)
                .join();
    }

    @Test
    void memberThatListensHasBeenStarted() throws IOException {
        int port = LoopbackPorts.next();
        assertThat(areNotStarted(":1", ":" + port, Runnable::run)).isTrue();
        try (ServerSocket member = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(areNotStarted(":1", ":" + member.getLocalPort(), Runnable::run))
                    .isFalse();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs 127.0.0.2")
    void memberThatListensAtTheSecondAddressOfItsNameHasBeenStarted(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 two.test\n127.0.0.2 two.test\n");
        try (ServerSocket member = new ServerSocket(LoopbackPorts.next(), 1, InetAddress.getByName("127.0.0.2"))) {
            Process check = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Djdk.net.hosts.file=" + hosts,
                            "-cp",
                            System.getProperty("java.class.path"),
                            Check.class.getName(),
                            "two.test:" + member.getLocalPort())
                    .redirectErrorStream(true)
                    .start();

            assertThat(check.getInputStream()).asString(UTF_8).contains("not started: false");
        }
    }

    /** Runs in a process of its own, which reads host names from a file. */
    static final class Check {
        private Check() {}

        public static void main(String[] member) {
            System.out.println("not started: " + areNotStarted(":1", member[0], Runnable::run));
        }
    }

    /** The checks are not run, so no name is looked up. */
    @ParameterizedTest
    @CsvSource({"app-2.peers:1, app-0.peers:1, 0", "app-0.peers:1, app-2.peers:1, 1", "vm-2.lan:1, vm-1.lan:1, 1"})
    void onlyAnEarlierPodCountsAsStartedWithoutACheck(String self, String missing, int expectedChecks) {
        List<Runnable> checks = new ArrayList<>();

        assertThat(areNotStarted(self, missing, checks::add)).isFalse();
        assertThat(checks).hasSize(expectedChecks);
    }
}
