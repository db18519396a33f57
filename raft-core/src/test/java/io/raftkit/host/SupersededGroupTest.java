package io.raftkit.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicas on hosts that meet a cluster which was restored from their own, or from the same origin. */
class SupersededGroupTest {
    private static final String[] IDS = {"n1", "n2", "n3"};

    private final VirtualHosts hosts = new VirtualHosts();
    private Snapshot snapshot;
    private Bytes state;

    @BeforeEach
    void backUp() throws IOException {
        hosts.start(IDS);
        hosts.create("a", IDS);
        hosts.write("a", "x");
        try (SnapshotStream backup =
                hosts.result(hosts.awaitLeader("a").administration().backup())) {
            snapshot = backup.snapshot();
            state = Bytes.wrap(backup.state().readAllBytes());
        }
    }

    /** Replaces a host by one with an empty log, and restores the backup there with the usual list of members. */
    private void restoreOn(String id) throws IOException {
        hosts.host(id).close();
        MemorySharedLog log = new MemorySharedLog();
        SnapshotStore snapshots = new MemorySnapshotStore();
        try (RaftHost offline = RaftHost.builder() // with threads, because a restore blocks until its log is written
                .id(NodeId.of(id))
                .address(VirtualHosts.endpoint(id).address())
                .log(log)
                .snapshots((group, replica) -> snapshots)
                .transport(new MemoryNetwork().transport(NodeId.of(id)))
                .groups(group -> group.stateMachine(new Text()))
                .start()) {
            offline.group("a").restore(new SnapshotStream(snapshot, state.asInputStream()), done -> {});
        }
        hosts.start(hosts.builder(id)
                        .log(log)
                        .snapshots((group, replica) -> snapshots)
                        .transport(dialling(id)))
                .group("a")
                .members(VirtualHosts.endpoints(IDS))
                .stateMachine(new Text())
                .start();
    }

    /** A transport that has a redial time, like one with connections. */
    private Transport dialling(String id) {
        Transport transport = hosts.network.transport(NodeId.of(id));
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> method.getName().equals("redialTime")
                        ? Optional.of(Duration.ofSeconds(2))
                        : method.invoke(transport, arguments));
    }

    private void awaitRefusal(String id, String reason) {
        RaftNode node = hosts.node(id, "a");
        hosts.await("the refusal at " + id, () -> node.health().reason().contains(reason));
        assertThatThrownBy(() -> hosts.result(node.propose(Bytes.utf8("?")))).hasMessageContaining(reason);
    }

    @Test
    void replicasThatWereEachRestoredAloneStopServing() throws IOException {
        for (String id : IDS) {
            restoreOn(id);
        }

        List.of(IDS).forEach(id -> awaitRefusal(id, "from the same origin"));
    }

    @Test
    void aDrillInThePlaceOfAHostStopsTheOthersOnlyUntilThatHostIsBack() throws IOException {
        restoreOn("n3");
        List.of("n1", "n2").forEach(id -> awaitRefusal(id, "superseded"));

        hosts.host("n3").close();
        hosts.start("n3");

        for (String id : IDS) {
            hosts.await(id + " to serve", () -> hosts.node(id, "a").health().isReady());
            assertThat(hosts.read(id, "a")).isEqualTo("x");
        }
    }
}
