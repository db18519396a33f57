package io.raftkit.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.DurableStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksDbMemoryTest {
    private static final int MIB = 1 << 20;
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes VALUE = Bytes.wrap(new byte[1 << 10]);

    private final RocksDbMemory memory = RocksDbMemory.of(MIB, MIB);

    @TempDir
    Path root;

    private RocksDbState open(String name) {
        return RocksDbState.open(root.resolve(name), RocksDbOptions.defaults(), memory);
    }

    private static int fill(RocksDbState state) {
        int count = 0;
        while (!state.isBacklogFull()) {
            state.family("f").put(Bytes.utf8("key" + count++), VALUE);
        }
        return count;
    }

    @Test
    void openAndRunningCommitsOfAllStatesStayWithinTheBudget() throws IOException {
        try (RocksDbState a = open("a");
                RocksDbState b = open("b");
                RocksDbState c = open("c")) {
            List<DurableStateMachine.Commit> running = new ArrayList<>();
            long values = 0;
            for (RocksDbState state : List.of(a, b, c)) {
                values += fill(state);
                running.add(state.commit(KEY));
                int more = fill(state);
                assertThat(more).as("each state can go on").isGreaterThan(50);
                values += more;
            }
            assertThat(memory.pendingBytes()).isBetween(values * VALUE.length(), (long) MIB);

            for (DurableStateMachine.Commit commit : running) {
                commit.finish();
            }
            assertThat(memory.pendingBytes()).isLessThan(MIB / 3);
        }
        assertThat(memory.pendingBytes()).isZero();
    }

    @Test
    void theCacheLastsUntilTheLastStateIsClosedAndCanBeUsedAgain() throws IOException {
        RocksDbState first = open("a");
        try (RocksDbState second = open("b")) {
            first.close();
            first.close();
            second.family("f").put(KEY, VALUE);
            second.commit(KEY).finish();
            assertThat(second.family("f").all()).hasSize(1);
            assertThat(memory.cachedBytes()).isGreaterThan(VALUE.length());
        }
        assertThat(memory.cachedBytes()).isZero();
        try (RocksDbState again = open("b")) {
            assertThat(again.family("f").all()).hasSize(1);
        }
    }

    @Test
    void theStatesOfAHostShareByDefault() {
        VirtualLoop loop = new VirtualLoop();
        NodeId id = NodeId.of("n1");
        RocksDbOptions usual = RocksDbOptions.defaults();
        List<Path> states = new ArrayList<>();
        try (RaftHost host = RaftHost.builder()
                .id(id)
                .address("n1:7000")
                .directory(root)
                .loops(loop)
                .log(new MemorySharedLog())
                .snapshots((group, replica) -> new MemorySnapshotStore())
                .transport(new MemoryNetwork(loop).transport(id))
                .start()) {
            for (String name : List.of("a", "b")) {
                host.group(name)
                        .members(List.of(host.endpoint()))
                        .stateMachine(directory -> {
                            states.add(directory);
                            return new Echo();
                        })
                        .start();
            }
            RocksDbMemory shared = HostMemories.of(states.get(0), usual);
            try (RocksDbState other = RocksDbState.open(states.get(1))) {
                other.family("f").put(KEY, VALUE);
                assertThat(other.isCommitDue()).isFalse();
                assertThat(shared.pendingBytes()).isGreaterThan(VALUE.length());
            }
            assertThat(HostMemories.of(states.get(0), usual.withCacheBytes(MIB)))
                    .isNotSameAs(shared);
            assertThat(HostMemories.of(root.resolve("lone"), usual)).isNotSameAs(shared);
        }
    }
}
