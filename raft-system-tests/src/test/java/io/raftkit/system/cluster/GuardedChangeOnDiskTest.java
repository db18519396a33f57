package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.Risk;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mapdb.Serializer;

/** Version 2 raises a price from 10 to 11 once it is active, and is rolled out under traffic. */
class GuardedChangeOnDiskTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Bytes REVENUE = Bytes.utf8("revenue");

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, AutoCloseable> opened = new HashMap<>();
    private long paid;

    @TempDir
    Path root;

    enum Store {
        MAPDB,
        ROCKSDB
    }

    private static final class ShopInMapDb extends MapDbStateMachine {
        private final Map<String, Long> sums = state().map("sums", Serializer.STRING, Serializer.LONG);
        private final int version;

        ShopInMapDb(Path directory, int version) {
            super(MapDbState.open(directory));
            this.version = version;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            long price = price(context, version);
            sums.put("revenue", number(query(REVENUE)) + price);
            return text(price);
        }

        @Override
        public Bytes query(Bytes query) {
            return text(sums.getOrDefault("revenue", 0L));
        }
    }

    private static final class ShopInRocksDb extends RocksDbStateMachine {
        private final ColumnFamily sums = state().family("sums");
        private final int version;

        ShopInRocksDb(Path directory, int version) {
            super(RocksDbState.open(directory));
            this.version = version;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            long price = price(context, version);
            sums.put(REVENUE, text(number(query(REVENUE)) + price));
            return text(price);
        }

        @Override
        public Bytes query(Bytes query) {
            return sums.get(REVENUE).orElse(text(0));
        }
    }

    private static long price(ApplyContext context, int version) {
        return version >= 2 && context.applicationVersion() >= 2 ? 11 : 10;
    }

    private static Bytes text(long number) {
        return Bytes.utf8(Long.toString(number));
    }

    private static long number(Bytes text) {
        return Long.parseLong(text.toUtf8());
    }

    @AfterEach
    void stopAll() throws Exception {
        cluster.close();
        for (AutoCloseable machine : opened.values()) {
            machine.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyNodeKeepsWhatWasPaidAndRaisesNoAlarm(Store store) throws Exception {
        IDS.forEach(id -> start(id, store, 1));
        assertThat(sell(40)).isEqualTo(10);

        for (String id : IDS) {
            cluster.stop(id);
            Objects.requireNonNull(opened.remove(id)).close();
            cluster.awaitLeaderOtherThan(id);
            assertThat(sell(3)).isEqualTo(10);
            start(id, store, 2);
            sell(40);
            assertThat(IDS).map(each -> cluster.node(each).health().cause()).containsOnly(NodeHealth.Cause.NONE);
        }

        assertThat(sell(1)).isEqualTo(11);
        cluster.pass(Duration.ofSeconds(5));
        for (String id : IDS) {
            assertThat(number(cluster.get(cluster.node(id).query(REVENUE)))).isEqualTo(paid);
            assertThat(cluster.node(id).risks()).map(Risk::kind).doesNotContain(Risk.Kind.REPLICAS_DIFFER);
        }
    }

    private void start(String id, Store store, int version) {
        Path directory = root.resolve(id);
        StateMachine machine =
                store == Store.MAPDB ? new ShopInMapDb(directory, version) : new ShopInRocksDb(directory, version);
        opened.put(id, (AutoCloseable) machine);
        cluster.start(
                id,
                node -> node.members("n1=n1", "n2=n2", "n3=n3")
                        .stateMachine(machine)
                        .applicationVersion(version));
    }

    /** Returns the last price. */
    private long sell(int seats) {
        cluster.awaitLeaderOtherThan("none");
        long price = 0;
        for (int i = 0; i < seats; i++) {
            price = number(cluster.get(cluster.leader().propose(Bytes.utf8("seat"))));
            paid += price;
            cluster.pass(VirtualCluster.HEARTBEAT);
        }
        return price;
    }
}
