package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Endpoint;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    /** The checks are not run, so no name is looked up. */
    @ParameterizedTest
    @CsvSource({"app-2.peers:1, app-0.peers:1, 0", "app-0.peers:1, app-2.peers:1, 1", "vm-2.lan:1, vm-1.lan:1, 1"})
    void onlyAnEarlierPodCountsAsStartedWithoutACheck(String self, String missing, int expectedChecks) {
        List<Runnable> checks = new ArrayList<>();

        assertThat(areNotStarted(self, missing, checks::add)).isFalse();
        assertThat(checks).hasSize(expectedChecks);
    }
}
