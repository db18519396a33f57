package io.raftkit.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritesOutsideCommandsTest {
    private static final Bytes KEY = Bytes.utf8("key");

    private static final class Careless extends RocksDbStateMachine {
        Careless(RocksDbState state) {
            super(state);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return query(command);
        }

        @Override
        public Bytes query(Bytes value) {
            state().family("pairs").put(KEY, value);
            return value;
        }
    }

    @Test
    void onlyItsNodeChangesTheStateWhileThatNodeRuns(@TempDir Path directory) {
        try (RocksDbState state = RocksDbState.open(directory);
                VirtualCluster cluster = new VirtualCluster()) {
            ColumnFamily pairs = state.family("pairs");
            RaftNode node =
                    cluster.start("n1", builder -> builder.members("n1=n1").stateMachine(new Careless(state)));
            cluster.get(node.whenReady());
            cluster.get(node.propose(Bytes.utf8("command")));

            assertThatThrownBy(() -> cluster.get(node.query(Bytes.utf8("query"))))
                    .hasMessageContaining("a change of the RocksDbState is refused");
            assertThatIllegalStateException().isThrownBy(() -> pairs.delete(KEY));
            assertThatIllegalStateException().isThrownBy(() -> state.commit(Bytes.EMPTY));
            assertThatIllegalStateException().isThrownBy(state::clear);
            assertThatIllegalStateException().isThrownBy(() -> state.restore(InputStream.nullInputStream()));
            cluster.get(node.snapshot());
            assertThat(pairs.get(KEY)).contains(Bytes.utf8("command"));

            cluster.stop("n1");
            pairs.delete(KEY);
            assertThat(pairs.get(KEY)).isEmpty();
        }
    }
}
