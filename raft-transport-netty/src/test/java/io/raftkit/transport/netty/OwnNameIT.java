package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Risk;
import io.raftkit.spi.Transport.Local;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server whose own name resolves to loopback. Without TLS, no connection to the remote member is begun. */
@Tag("full")
class OwnNameIT {
    private static final Endpoint REMOTE = Endpoint.parse("n3=192.0.2.1:7000");
    private static final NettyOptions OPTIONS = TestServer.steady().build();

    private final int port = LoopbackPorts.next();
    private final Endpoint self = new Endpoint(N1, "localhost:" + port);
    private final List<NettyTransport> started = new ArrayList<>();

    @AfterEach
    void close() {
        started.forEach(NettyTransport::close);
    }

    private NettyTransport start(NettyTransport transport, Endpoint other) {
        started.add(transport);
        transport.start(new Local(GroupId.DEFAULT, self, Messages.INCARNATION), (from, envelope) -> {});
        transport.reconfigure(Messages.CLUSTER, List.of(self, other), List.of());
        return transport;
    }

    /** The risks after the transport's own loop has run the timers of three checks, one after the other. */
    private static List<Risk> risksAfterChecks(NettyTransport transport) {
        long period = 2 * OPTIONS.maxReconnectDelay().toNanos();
        for (int i = 0; i < 3; i++) {
            CompletableFuture<Boolean> due = new CompletableFuture<>();
            var _ = transport.nodeLoop().loop().schedule(() -> due.complete(true), period, TimeUnit.NANOSECONDS);
            due.join();
        }
        return transport.risks();
    }

    @Test
    void theCauseAndTheSettingAreReportedUntilAMemberConnects() {
        NettyTransport transport = start(NettyTransport.create(OPTIONS), REMOTE);
        TestServer.await("a risk", () -> !transport.risks().isEmpty());
        Risk risk = transport.risks().get(0);
        assertThat(risk.kind().isAlarm())
                .as("'raftkit status' prints only alarms")
                .isTrue();
        assertThat(risk.description())
                .contains("only on loopback", "its name localhost resolves to", "'listen'", "0.0.0.0:" + port);

        try (TestServer member = TestServer.start(N2)) {
            member.join(Messages.CLUSTER, self, member.endpoint());
            TestServer.await("the end of the risk", () -> transport.risks().isEmpty());
        }
        assertThat(risksAfterChecks(transport)).isEmpty();
    }

    @Test
    void nothingIsReportedIfTheAddressToListenOnIsSet() {
        assertThat(risksAfterChecks(start(NettyTransport.listenOn("localhost", port, OPTIONS), REMOTE)))
                .isEmpty();
    }

    @Test
    void theRiskLastsOnlyWhileAMemberIsOnAnotherMachine() {
        Endpoint local = LoopbackPorts.endpoint(N2);
        NettyTransport transport = start(NettyTransport.create(OPTIONS), local);
        assertThat(risksAfterChecks(transport)).isEmpty();

        transport.reconfigure(Messages.CLUSTER, List.of(self, local, REMOTE), List.of());
        TestServer.await("a risk", () -> !transport.risks().isEmpty());

        transport.reconfigure(Messages.CLUSTER, List.of(self, local), List.of(REMOTE));
        TestServer.await("the end of the risk", () -> transport.risks().isEmpty());
    }
}
