package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;

/** A state in RocksDB, a snapshot that links its table, and a backup. */
final class RocksDbSample implements Sample {
    /** Small tables are copied instead of linked, so this value cannot be compressed. */
    private static final Bytes LARGE = random(66 * 1024);

    private static final Bytes SMALL = Bytes.utf8("in the log");

    @Override
    public void write(Path directory) throws IOException {
        RaftNode node = Nodes.ready(start(directory.resolve("server")).node());
        node.propose(LARGE).join();
        node.snapshot().join();
        Backups.save(node.administration(), directory.resolve("backup.raft"), (done, total) -> {});
        node.propose(SMALL).join();
    }

    @Override
    public void check(Path directory) throws IOException {
        assertThat(Nodes.files(directory, "**.files/0")).as("linked files").isNotEmpty();
        Nodes.copy(directory.resolve("server"), directory.resolve("without-state"), "**/{owner,log/**,snapshots/**}");
        Backups.restore(
                directory.resolve("backup.raft"),
                directory.resolve("restored"),
                Endpoint.parse(Nodes.SELF),
                (done, total) -> {});

        assertValues(directory.resolve("server"), LARGE, SMALL);
        assertValues(directory.resolve("without-state"), LARGE, SMALL);
        assertValues(directory.resolve("restored"), LARGE);
    }

    private static void assertValues(Path directory, Bytes... values) {
        try (RaftServer server = start(directory)) {
            RaftNode node = Nodes.ready(server.node());
            for (int i = 0; i < values.length; i++) {
                assertThat(node.query(key(i)).join()).isEqualTo(values[i]);
            }
            assertThat(node.propose(SMALL).join()).isEqualTo(key(values.length));
        }
    }

    private static RaftServer start(Path directory) {
        return Nodes.server(directory).stateOnDisk(Values::new).start();
    }

    private static Bytes key(int number) {
        return Bytes.utf8(Integer.toString(number));
    }

    private static Bytes random(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Stores each command under the next free number. */
    private static final class Values extends RocksDbStateMachine {
        private final ColumnFamily values = state().family("values");

        Values(Path directory) {
            super(RocksDbState.open(directory));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            int number = 0;
            while (values.get(key(number)).isPresent()) {
                number++;
            }
            values.put(key(number), command);
            return key(number);
        }

        @Override
        public Bytes query(Bytes key) {
            return values.get(key).orElseThrow();
        }
    }
}
