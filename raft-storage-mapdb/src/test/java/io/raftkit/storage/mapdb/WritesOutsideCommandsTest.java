package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mapdb.Serializer;

/** A change outside the callbacks that every member runs would make one replica diverge. */
class WritesOutsideCommandsTest {
    private static final String REFUSAL = "a change of the MapDbState is refused";

    private final VirtualCluster cluster = new VirtualCluster();
    private final MapDbState state = MapDbState.open(CrashFileSystem.create().directory("state"));
    private Consumer<MapDbState> next = _ -> {};
    private RaftNode node;

    @BeforeEach
    void start() {
        node = cluster.start(
                "n1",
                builder -> builder.members("n1=n1").stateMachine(new MapDbStateMachine(state) {
                    @Override
                    public Bytes apply(ApplyContext context, Bytes command) {
                        return query(command);
                    }

                    @Override
                    public Bytes query(Bytes query) {
                        next.accept(state());
                        return Bytes.EMPTY;
                    }

                    @Override
                    public Commit commit(Bytes position) {
                        state().variable("committed", Serializer.BOOLEAN).set(true);
                        return super.commit(position);
                    }
                }));
        cluster.get(node.whenReady());
    }

    @AfterEach
    void close() {
        cluster.close();
        state.close();
    }

    private void inCommand(Consumer<MapDbState> use) {
        next = use;
        cluster.get(node.propose(Bytes.EMPTY));
    }

    private void inQuery(Consumer<MapDbState> use) {
        next = use;
        cluster.get(node.query(Bytes.EMPTY));
    }

    private void assertRefused(Consumer<MapDbState> change) {
        assertThatThrownBy(() -> inQuery(change)).hasMessageContaining(REFUSAL);
        assertThatIllegalStateException().isThrownBy(() -> change.accept(state)).withMessageContaining(REFUSAL);
    }

    @Test
    void aRefusedChangeOfAMapLeavesNoTrace() {
        Map<Integer, String> expected = new TreeMap<>();
        IntStream.range(0, 300).forEach(key -> expected.put(2 * key, "v".repeat(key % 7 * 500)));
        List<Map<Integer, String>> maps = List.of(
                state.map("sorted", Serializer.INTEGER, Serializer.STRING),
                state.hashMap("hashed", Serializer.INTEGER, Serializer.STRING),
                state.db()
                        .treeMap("counted", Serializer.INTEGER, Serializer.STRING)
                        .counterEnable()
                        .create());
        for (Map<Integer, String> map : maps) {
            inCommand(_ -> map.putAll(expected));
            for (int key :
                    expected.keySet().stream().filter(each -> each % 11 == 0).toList()) {
                assertRefused(_ -> map.computeIfAbsent(key + 1, _ -> "new"));
                assertRefused(_ -> map.put(key, "other"));
                assertRefused(_ -> map.remove(key));
            }
            assertRefused(_ -> map.clear());
            inCommand(_ -> map.put(0, ""));
            cluster.get(node.snapshot());

            assertThat(map).hasSize(expected.size()).isEqualTo(expected).containsAllEntriesOf(expected);
        }
    }

    @Test
    void everyOtherChangeIsRefusedToo() {
        assertRefused(each -> each.set("set", Serializer.LONG).add(1L));
        assertRefused(each -> each.hashSet("hashSet", Serializer.LONG).add(1L));
        assertRefused(each -> each.variable("variable", Serializer.LONG).set(1L));
        assertRefused(each -> each.db().atomicLong("counter").createOrOpen().incrementAndGet());
        assertRefused(each -> each.commit(Bytes.EMPTY));
        assertThatIllegalStateException().isThrownBy(state::clear);
        assertThatIllegalStateException().isThrownBy(() -> state.restore(InputStream.nullInputStream()));
    }

    @Test
    void aQueryMayOpenCollectionsThatNoCommandHasCreatedYet() {
        inQuery(each -> {
            assertThat(each.map("map", Serializer.STRING, Serializer.STRING)).isEmpty();
            assertThat(each.db().atomicLong("counter").createOrOpen().get()).isZero();
        });
    }

    @Test
    void aCommitMayWriteAndSoMayAnyCallerAfterTheStop() {
        inCommand(_ -> {});
        cluster.get(node.snapshot());
        StateVariable<Boolean> committed = state.variable("committed", Serializer.BOOLEAN);
        assertThat(committed.get()).isTrue();

        cluster.stop("n1");
        committed.set(null);
        assertThat(committed.get()).isNull();
    }
}
