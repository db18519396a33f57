package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.OldLevels;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Holder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.recovery.Restore;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.GenericType;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.SnapshotVersion;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;

/** Declared states on nodes that are upgraded and rolled back. */
class DeclaredStateUpgradeTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<String> versionsSeen = new ArrayList<>();
    private int features = Levels.SHAPES;

    /** Has the snapshots of the tutorial of 0.3.0. */
    private final class HandWritten implements TypedStateMachine<String, String, String> {
        private final Codec<TreeMap<String, Long>> snapshot = JsonCodec.of(new GenericType<TreeMap<String, Long>>() {});
        private TreeMap<String, Long> balances = new TreeMap<>();

        @Override
        public String apply(ApplyContext context, String account) {
            balances.merge(account, 1L, Long::sum);
            return "";
        }

        @Override
        public String query(String any) {
            return balances.toString();
        }

        @Override
        public Capture capture() {
            versionsSeen.add("capture " + SnapshotVersion.inForce().orElseThrow());
            return snapshot.encode(balances)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            versionsSeen.add("restore " + SnapshotVersion.inForce().orElseThrow());
            balances = snapshot.decode(Bytes.wrap(source.readAllBytes()));
        }
    }

    private static final class Declared extends Holder<PersistentMap<String, Long>> {
        Declared() {
            super(PersistentMap.empty());
        }

        @Override
        public String apply(ApplyContext context, String account) {
            setState(state().with(account, state().getOrDefault(account, 0L) + 1));
            return "";
        }
    }

    record First(long count) {}

    @AfterEach
    void close() {
        cluster.close();
    }

    private void startAll(Supplier<StateMachine> machines) {
        IDS.forEach(id -> start(id, machines.get(), 1));
        awaitVersion(1);
    }

    private void awaitVersion(int version) {
        cluster.await(() -> IDS.stream()
                .allMatch(id ->
                        cluster.node(id).status().configuration().levels().equals(new Levels(features, version))));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    private void start(String id, StateMachine machine, int version) {
        cluster.start(
                id,
                node -> OldLevels.upTo(
                                features,
                                node.members("n1=n1", "n2=n2", "n3=n3").stateMachine(machine))
                        .applicationVersion(version));
    }

    private void restartFromSnapshot(String id, StateMachine machine, int version) {
        cluster.get(cluster.node(id).propose(Bytes.utf8("é😀" + id)));
        cluster.get(cluster.node(id).snapshot());
        cluster.stop(id);
        start(id, machine, version);
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(4));
    }

    private String state(RaftAccess access) {
        try (var client = PROTOCOL.client(access)) {
            return cluster.get(client.query(""));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.REVISED_RULES, Levels.SHAPES})
    @Tag("full")
    void declaredStateReplacesHandWrittenSnapshotsInARollingUpgrade(int level) {
        features = level;
        startAll(() -> PROTOCOL.stateMachine(new HandWritten()));

        restartFromSnapshot("n1", PROTOCOL.stateMachine(new Declared()), 2);
        restartFromSnapshot("n1", PROTOCOL.stateMachine(new HandWritten()), 1);
        IDS.forEach(id -> restartFromSnapshot(id, PROTOCOL.stateMachine(new Declared()), 2));
        awaitVersion(2);
        restartFromSnapshot("n2", PROTOCOL.stateMachine(new Declared()), 2);

        IDS.forEach(id -> assertThat(state(cluster.node(id))).isEqualTo("{é😀n1=3, é😀n2=2, é😀n3=1}"));
    }

    @Test
    void handWrittenSnapshotsLearnTheVersionInForce() {
        startAll(() -> PROTOCOL.stateMachine(new HandWritten()));
        restartFromSnapshot("n1", PROTOCOL.stateMachine(new HandWritten()), 2);
        versionsSeen.clear();

        restartFromSnapshot("n1", PROTOCOL.stateMachine(new HandWritten()), 2);

        assertThat(versionsSeen).containsOnly("capture 1", "restore 1");
        assertThat(SnapshotVersion.inForce()).isEmpty();
    }

    @Test
    void proxiedBeanAmongStateMachinesIsWrittenForTheShapeInForce() {
        record Second(long count, long limit, PersistentMap<String, Long> fees) {}
        startAll(() -> asSecondBean(new Holder<>(new First(0)).set(new First(5))));
        try (var client = PROTOCOL.client(cluster.node("n1").machine("bean"))) {
            cluster.get(client.propose("snapshots leave out an unused state machine"));
        }

        restartFromSnapshot("n1", asSecondBean(new Holder<>(new Second(0, 100, PersistentMap.empty()))), 2);
        assertThat(state(cluster.node("n1").machine("bean"))).isEqualTo("Second[count=5, limit=100, fees={}]");

        restartFromSnapshot("n1", asSecondBean(new Holder<>(new First(0))), 1);
        assertThat(state(cluster.node("n1").machine("bean"))).isEqualTo("First[count=5]");
    }

    private static StateMachine asSecondBean(Holder<?> bean) {
        ProxyFactory proxies = new ProxyFactory(bean);
        proxies.setProxyTargetClass(true);
        return StateMachines.of("bank", PROTOCOL.stateMachine(new Declared()))
                .and("bean", PROTOCOL.stateMachine((Holder<?>) proxies.getProxy()));
    }

    @Test
    void renamedFieldRefusesTheStart() {
        record Renamed(long total) {}
        startAll(() -> PROTOCOL.stateMachine(new Holder<>(new First(5))));

        assertThatThrownBy(() -> restartFromSnapshot("n1", PROTOCOL.stateMachine(new Holder<>(new Renamed(0))), 2))
                .hasStackTraceContaining("@JsonProperty(\"count\")");
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.REVISED_RULES, Levels.SHAPES})
    void backupLosesARemovedFieldButNeverARenamedOne(int level) throws IOException {
        record Old(long count, String memo) {}
        record Renamed(long total, String memo) {}
        @JsonIgnoreProperties("memo")
        record Reduced(long count) {}
        features = level;
        startAll(() -> PROTOCOL.stateMachine(new Holder<>(new Old(5, "unused"))));

        assertThat(stateOfBackup("b1", new Reduced(0))).isEqualTo("Reduced[count=5]");
        assertThatThrownBy(() -> stateOfBackup("b2", new Renamed(0, "")))
                .hasStackTraceContaining("@JsonProperty(\"count\")");
    }

    private String stateOfBackup(String id, Record initial) throws IOException {
        try (SnapshotStream backup =
                cluster.get(cluster.node("n1").administration().backup())) {
            cluster.restore(Restore.as(GroupId.DEFAULT, VirtualCluster.endpoint(id)), backup);
        }
        RaftNode restored = cluster.start(
                id,
                node -> node.members(id + "=" + id)
                        .stateMachine(PROTOCOL.stateMachine(new Holder<>(initial)))
                        .applicationVersion(2));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(4));
        return state(restored);
    }

    @Test
    @SuppressWarnings("NullAway") // a field that a command lacks is null
    void persistentMapHoldsNull() throws IOException {
        PersistentMap<String, Long> map = PersistentMap.<String, Long>empty().with(null, null);

        assertThat(new Declared().set(map).roundTrip())
                .isEqualTo(new Declared().set(map).get())
                .containsExactlyElementsOf(map);
        assertThat(PersistentMap.empty().equals(PersistentMap.empty()))
                .as("outside a declared state")
                .isFalse();
    }
}
