package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.spi.StateRows;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;

/** Members whose results differ compare the rows of their states. */
class ComparedRowsTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private static final Serializer<Long> CUSTOM = new Serializer<>() {
        @Override
        public void serialize(DataOutput2 target, Long value) throws IOException {
            target.writeLong(value);
        }

        @Override
        public Long deserialize(DataInput2 source, int available) throws IOException {
            return source.readLong();
        }
    };

    /** Each changes another part of the state. */
    private static final List<Consumer<MapDbState>> CHANGES = List.of(
            state -> state.map("map", Serializer.STRING, Serializer.BYTE_ARRAY).put("k", new byte[5000]),
            state -> state.map("map", Serializer.STRING, Serializer.BYTE_ARRAY).put("l", new byte[] {1, 2}),
            state -> state.map("ascii", Serializer.STRING_DELTA2, Serializer.STRING_ASCII)
                    .put("k", "\u0141"),
            state -> state.hashMap("hashMap", Serializer.BYTE_ARRAY, Serializer.DOUBLE)
                    .put(new byte[] {1}, 0.5),
            state -> state.set("set", Serializer.STRING).add("a"),
            state -> state.hashSet("hashSet", Serializer.LONG).add(1L),
            state -> state.variable("variable", Serializer.BYTE_ARRAY).set(new byte[] {1}),
            state -> state.db()
                    .treeMap("own", Serializer.STRING, Serializer.LONG)
                    .createOrOpen()
                    .put("k", 1L),
            state -> state.db().atomicLong("counter").createOrOpen().set(7),
            state -> state.db().atomicBoolean("flag").createOrOpen().set(true),
            state -> state.db().atomicString("text").createOrOpen().set("0"));

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<MapDbState> states = new ArrayList<>();
    private final List<Bank> banks = new ArrayList<>();

    private static final class Bank extends MapDbStateMachine {
        private final Serializer<Long> amounts;
        long deposit = 50;
        String wording = "";

        Bank(MapDbState state, Serializer<Long> amounts) {
            super(state);
            this.amounts = amounts;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return Bytes.utf8(wording + balances().merge("alice", deposit, Long::sum));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8("" + balances().get("alice"));
        }

        private Map<String, Long> balances() {
            return state().hashMap("balances", Serializer.STRING, amounts);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
        states.forEach(MapDbState::close);
    }

    private MapDbState newState() {
        states.add(MapDbState.open(CrashFileSystem.create().directory("state")));
        return states.getLast();
    }

    /** Starts three banks, and returns n3 after it has applied a deposit with this change. */
    private RaftNode depositWith(Serializer<Long> amounts, Consumer<Bank> change) {
        for (String id : IDS) {
            Bank bank = new Bank(newState(), amounts);
            banks.add(bank);
            cluster.start(
                    id,
                    node -> node.members(
                                    IDS.stream().map(VirtualCluster::endpoint).toList())
                            .stateMachine(bank));
        }
        cluster.pass(Duration.ofSeconds(5));
        change.accept(banks.getLast());
        deposit();
        return cluster.node("n3");
    }

    private void deposit() {
        cluster.get(cluster.leader().propose(Bytes.EMPTY));
        cluster.pass(Duration.ofSeconds(15));
    }

    private void assertAllServe(String balance) {
        for (String id : IDS) {
            assertThat(cluster.node(id).health().reason()).isEmpty();
            assertThat(cluster.node(id).risks()).noneMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
            assertThat(cluster.text(cluster.node(id).query(Bytes.EMPTY))).isEqualTo(balance);
        }
    }

    @Test
    void aWrongBalanceIsOutvotedAnswersNoLinearizableReadAndIsRebuilt() {
        RaftNode wrong = depositWith(Serializer.LONG, bank -> bank.deposit = 60);

        assertThat(wrong.health().isReady()).isFalse();
        assertThat(wrong.health().reason()).contains("n3 differs from n1 and n2", "is outvoted");
        assertThatThrownBy(() -> cluster.get(wrong.query(Bytes.EMPTY))).hasMessageContaining("read at another server");

        banks.getLast().deposit = 50;
        cluster.get(wrong.rebuildState());
        deposit();
        assertAllServe("100");
    }

    @Test
    void equalRowsWithRewordedResultsRaiseNoAlarm() {
        depositWith(Serializer.LONG, bank -> bank.wording = "the balance is ");
        deposit();

        assertAllServe("100");
    }

    @Test
    void rowsOfACustomSerializerOutvoteNobody() {
        RaftNode wrong = depositWith(CUSTOM, bank -> bank.deposit = 60);

        assertThat(wrong.health().isReady()).isTrue();
        assertThat(wrong.risks()).anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
    }

    private static StateRows.Frozen freeze(MapDbState state) throws IOException {
        state.commit(Bytes.utf8("position")).finish();
        return state.freezeRows();
    }

    private static Map<Bytes, Bytes> rowsOf(StateRows.Frozen frozen) throws IOException {
        Map<Bytes, Bytes> rows = new HashMap<>();
        try (frozen) {
            assertThat(frozen.list(rows::put)).isTrue();
        }
        return rows;
    }

    @Test
    void eachKindOfCollectionHasRowsAndLaterChangesDoNotShow() throws IOException {
        MapDbState state = newState();
        for (int i = 0; i < CHANGES.size(); i++) {
            StateRows.Frozen before = freeze(state);
            CHANGES.get(i).accept(state);
            assertThat(rowsOf(before)).hasSize(i);
        }
        assertThat(rowsOf(freeze(state))).hasSize(CHANGES.size()).containsValue(Bytes.utf8("\u0141"));
    }

    @Test
    void rowsDependNeitherOnHistoryNorOnWhatAProcessHasOpened() throws IOException {
        MapDbState first = newState();
        CHANGES.forEach(change -> change.accept(first));
        Map<Integer, Long> many = first.map("many", Serializer.INTEGER, Serializer.LONG);
        IntStream.range(0, 5000).forEach(key -> many.put(key, 1L));
        IntStream.range(0, 5000).filter(key -> key % 1000 > 0).forEach(many::remove);
        first.set("opened by a query", Serializer.LONG);
        first.db().atomicLong("unused").create();

        MapDbState second = newState();
        CHANGES.reversed().forEach(change -> change.accept(second));
        IntStream.range(0, 5)
                .forEach(key ->
                        second.map("many", Serializer.INTEGER, Serializer.LONG).put(1000 * key, 1L));
        freeze(second).close();
        var snapshot = new ByteArrayOutputStream();
        try (var capture = second.capture()) {
            capture.writeTo(snapshot);
        }
        MapDbState restored = newState();
        restored.restore(Bytes.wrap(snapshot.toByteArray()).asInputStream());

        assertThat(rowsOf(freeze(restored))).hasSize(CHANGES.size() + 5).isEqualTo(rowsOf(freeze(first)));
    }

    @Test
    void aCollectionThatCannotBeReadWithoutTheApplicationIsNeverLeftOut() {
        MapDbState custom = newState();
        custom.variable("custom", CUSTOM).set(1L);
        MapDbState list = newState();
        list.db().indexTreeList("list", Serializer.LONG).create().add(1L);

        assertThatIOException().isThrownBy(() -> rowsOf(freeze(custom))).withMessageContaining("collection custom");
        assertThatIOException().isThrownBy(() -> rowsOf(freeze(list))).withMessageContaining("collection list");
    }
}
