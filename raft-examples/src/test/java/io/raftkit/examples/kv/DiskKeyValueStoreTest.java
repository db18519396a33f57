package io.raftkit.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.testkit.contract.DurableStateMachineContract;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mapdb.Serializer;

@Tag("full")
@Tag("runbooks")
class DiskKeyValueStoreTest extends DurableStateMachineContract {
    @Override
    protected DurableStateMachine open(Path directory) {
        return new DiskKeyValueStore(MapDbState.open(directory, 1 << 20));
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        return KeyValueStoreContractTest.command(random);
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        return KeyValueStoreContractTest.query(random);
    }

    @Override
    protected int applicationVersion() {
        return Commands.VERSION;
    }

    @Override
    protected boolean equalStatesAreWrittenAlike() {
        return true;
    }

    private static Bytes written(StateMachine machine) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try (StateMachine.Capture capture = machine.capture()) {
            capture.writeTo(target);
        }
        return Bytes.wrap(target.toByteArray());
    }

    @Test
    void serversOnHeapAndDiskExchangeSnapshots() throws IOException {
        KeyValueStore onHeap = new KeyValueStore();
        try (DiskKeyValueStore onDisk =
                new DiskKeyValueStore(CrashFileSystem.create().directory("state"))) {
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 1; i < 2000; i++) {
                Bytes command = KeyValueStoreContractTest.command(random);
                int version = i < 1000 ? 0 : Commands.VERSION;
                ApplyContext context = new ApplyContext(i, 1, i * 100L, 0, version, event -> {});
                assertThat(onDisk.apply(context, command)).isEqualTo(onHeap.apply(context, command));
            }
            onDisk.commit(Bytes.utf8("500")).finish();
            Bytes snapshot = written(onDisk);
            assertThat(snapshot).isEqualTo(written(onHeap));
            onDisk.restore(written(onHeap).asInputStream());
            onHeap.restore(snapshot.asInputStream());
            assertThat(onDisk.query(Queries.digest())).isEqualTo(onHeap.query(Queries.digest()));
        }
    }

    @Test
    void pairsThatWereStoredBeforeTheyHadVersionsAreFound() throws IOException {
        Path directory = CrashFileSystem.create().directory("state");
        try (MapDbState former = MapDbState.open(directory)) {
            former.db()
                    .treeMap("pairs", Serializer.STRING, Serializer.BYTE_ARRAY)
                    .counterEnable()
                    .createOrOpen()
                    .putAll(Map.of("a", new byte[] {1}, "b", new byte[] {2}));
            former.commit(Bytes.utf8("7")).finish();
        }
        for (int start = 0; start < 2; start++) {
            try (DiskKeyValueStore store = new DiskKeyValueStore(directory)) {
                assertThat(Queries.pairs(store.query(Queries.page("", "", 1000))))
                        .containsExactly(
                                new Pair("a", Bytes.wrap(new byte[] {1})), new Pair("b", Bytes.wrap(new byte[] {2})));
                store.commit(store.position()).finish();
                assertThat(store.position()).isEqualTo(Bytes.utf8("7"));
            }
        }
    }
}
