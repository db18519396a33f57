package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ports of n2 and n3 neither refuse a connection nor answer, like those of a dead machine. */
@Tag("full")
class SilentHostsIT extends ThreeHosts {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    private final List<ServerSocket> silent = new ArrayList<>();

    @BeforeEach
    void startOnlyN1() throws IOException {
        useClusterFile(3);
        start(1);
        for (String address : List.of(http.get(1), http.get(2), clients.get(1), clients.get(2))) {
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
            socket.setSoTimeout(60_000);
            silent.add(socket);
        }
    }

    @AfterEach
    void closeSilentPorts() throws IOException {
        for (ServerSocket socket : silent) {
            socket.close();
        }
    }

    @Test
    void hostsAreAskedAtTheSameTime() throws IOException {
        CompletableFuture<Tool> status = CompletableFuture.supplyAsync(() -> run("status"));

        try (Socket second = silent.get(0).accept();
                Socket third = silent.get(1).accept()) {
            for (Socket request : List.of(second, third)) {
                request.setSoTimeout(100);
                assertThatThrownBy(request.getInputStream()::readAllBytes, "the request is still open")
                        .isInstanceOf(SocketTimeoutException.class);
            }
            closeSilentPorts();
        }
        assertThat(fails(status.join())).contains("--without n2,n3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--server | group list --without n2,n3",
                "--client | status --ignore-risks --without n2,n3",
                "--server | host replace n2 --plan --without n3",
                "--server | group recover --lost n2,n3 --plan"
            })
    void commandDoesNotAwaitTheTimeoutOfAnExcusedHost(String option, String command) {
        way = option;
        long begin = System.nanoTime();

        succeeds(run((Object[]) command.split(" ")));

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(REQUEST_TIMEOUT);
    }
}
