package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.mapdb.Serializer;

/** A state in both kinds of MapDB's maps, and its snapshot. */
final class MapDbSample implements Sample {
    private static final int KEYS = 50;

    @Override
    public void write(Path directory) {
        try (Counts counts = new Counts(directory.resolve("state"));
                RaftNode node = Nodes.start(directory, counts)) {
            countEachKey(node, 1);
            node.snapshot().join();
            countEachKey(node, 2);
        }
        countEachKey(Nodes.start(directory, new Counts(directory.resolve("state"))), 3);
    }

    @Override
    public void check(Path directory) throws IOException {
        try (MapDbState state = MapDbState.open(directory.resolve("state"))) {
            assertThat(state.map("sorted", Serializer.STRING, Serializer.INTEGER)
                            .size())
                    .as("keys in the state itself")
                    .isEqualTo(KEYS);
        }
        Path withoutState = directory.resolve("without-state");
        Nodes.copy(directory, withoutState, "**/{log,snapshots}/**");
        for (Path each : List.of(directory, withoutState)) {
            try (Counts counts = new Counts(each.resolve("state"));
                    RaftNode node = Nodes.start(each, counts)) {
                countEachKey(node, 4);
            }
        }
    }

    /** Counts each key once more, and asserts its new count. */
    static void countEachKey(RaftNode node, int count) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(node.propose(Bytes.utf8("key-" + i)).join().toUtf8()).isEqualTo(count + " " + count);
        }
    }

    static final class Counts extends MapDbStateMachine {
        Counts(Path directory) {
            super(MapDbState.open(directory));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes key) {
            Map<String, Integer> sorted = state().map("sorted", Serializer.STRING, Serializer.INTEGER);
            Map<String, Integer> hashed = state().hashMap("hashed", Serializer.STRING, Serializer.INTEGER);
            return Bytes.utf8(
                    sorted.merge(key.toUtf8(), 1, Integer::sum) + " " + hashed.merge(key.toUtf8(), 1, Integer::sum));
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }
    }
}
