package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import io.raftkit.fixtures.Leaders;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.Atomic;

/** {@link TestCluster} with files and sockets, and with each kind of state machine. */
@Tag("full")
class TestClusterAdaptersIT {
    /** Counts commands, on disk. */
    private static final class DurableCounter extends MapDbStateMachine {
        DurableCounter(Path directory) {
            super(MapDbState.open(directory));
        }

        Atomic.Long count() {
            return state().db().atomicLong("count").createOrOpen();
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return Bytes.utf8(Long.toString(count().incrementAndGet()));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Long.toString(count().get()));
        }
    }

    /** Appends commands to a text. */
    private static final class TypedText implements TypedStateMachine<String, String, String> {
        private String text = "";

        @Override
        public String apply(ApplyContext context, String command) {
            text += command;
            return text;
        }

        @Override
        public String query(String query) {
            return text;
        }

        @Override
        public Capture capture() {
            return Bytes.utf8(text)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            text = Bytes.wrap(source.readAllBytes()).toUtf8();
        }
    }

    @Test
    void nodesWithFilesAndSocketsAreIsolatedCrashAndRestart(@TempDir Path directory) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (TestCluster<DurableCounter> cluster = TestCluster.builder(
                        3, id -> new DurableCounter(directory.resolve(id + "-state")))
                .log(id -> MapDbLogStore.open(directory.resolve(id + "-log")))
                .snapshots(id -> FileSnapshotStore.open(directory.resolve(id + "-snapshots")))
                .transport(id -> NettyTransport.create())
                .start()) {
            Leaders.propose(cluster::leader, Bytes.EMPTY);
            RaftNode first = cluster.leader();
            first.snapshot().join();

            cluster.isolate(first.id());
            long count =
                    Long.parseLong(Leaders.propose(cluster::leader, Bytes.EMPTY).toUtf8());
            assertThat(first.status().lastIndex())
                    .isLessThan(cluster.leader().status().lastIndex());
            cluster.heal();
            cluster.crash(first.id());
            cluster.restart(first.id());
            cluster.awaitApplied();

            assertThat(cluster.stateMachine(first.id()).count().get())
                    .isEqualTo(count)
                    .isGreaterThan(1);
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(
                        thread -> !before.contains(thread) && thread.getName().startsWith("raftkit"))
                .allSatisfy(thread -> {
                    thread.join(Duration.ofMinutes(1).toMillis()); // Netty reports the end of a loop from its thread
                    assertThat(thread.isAlive()).as("%s runs", thread).isFalse();
                });
    }

    @Test
    void typedStateMachineIsReturnedWithItsType() {
        Protocol<String, String, String> protocol = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
        try (TestCluster<TypedText> cluster = TestCluster.builder(3, id -> new TypedText(), protocol::stateMachine)
                        .start();
                TypedClient<String, String, String> client =
                        protocol.connect(cluster.followers().get(0)).join()) {
            client.propose("a").join();
            cluster.awaitApplied();
            assertThat(cluster.nodes())
                    .map(node -> cluster.stateMachine(node.id()).text)
                    .containsExactly("a", "a", "a");
        }
    }

    @Test
    void lockOutlastsACrashOfTheLeader() throws Exception {
        try (TestCluster<?> cluster = TestCluster.start(3, Coordination::stateMachine)) {
            NodeId leader = cluster.leader().id();
            RaftNode survivor = cluster.nodes().stream()
                    .filter(node -> !node.id().equals(leader))
                    .findFirst()
                    .orElseThrow();
            try (Coordination coordination = Coordination.on(survivor);
                    Held held = coordination.lock("a").acquire(Duration.ofMinutes(1))) {
                cluster.crash(leader);
                cluster.leader();
                assertThat(coordination.lock("a").tryAcquire())
                        .as("while %s is held", held.token())
                        .isEmpty();
            }
        }
    }
}
