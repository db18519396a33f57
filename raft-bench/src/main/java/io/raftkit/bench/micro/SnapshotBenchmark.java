package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Writes a snapshot until it is durable, and reads and verifies one, as a restart and a transfer do. Reads come from
 * the page cache, as after a restart of the process alone.
 */
@State(Scope.Benchmark)
@Fork(1)
@Warmup(iterations = 3)
@Measurement(iterations = 10)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls start()
public class SnapshotBenchmark extends DiskSuite {
    private static final int PIECE_BYTES = 1 << 16;
    private static final int PIECES_PER_MIB = 16;

    /** With {@code -t}, a shared buffer would change between a read and the update of its checksum. */
    private static final ThreadLocal<byte[]> BUFFER = ThreadLocal.withInitial(() -> new byte[PIECE_BYTES]);

    /** The snapshot store, see {@link AdapterKind#factory}. */
    @Param("file")
    public String snapshots = "";

    /** Size of the state in MiB. */
    @Param({"1", "64"})
    public int mib;

    private final AtomicLong index = new AtomicLong();
    private List<Bytes> pieces;
    private SnapshotStore store;
    private Snapshot written;

    /** Opens the store as a node does, and writes the first snapshot to read. */
    @Override
    void prepare(Path fresh) throws Exception {
        store = closing(AdapterKind.SNAPSHOTS.factory(snapshots).snapshots(SELF, fresh));
        store.claim(GroupId.DEFAULT, SELF);
        store.recordIncarnation(new Incarnation(UUID.randomUUID()));
        pieces = Samples.commands(mib * PIECES_PER_MIB, PIECE_BYTES);
        written = write();
    }

    /** Writes and syncs a snapshot. */
    @Benchmark
    public Snapshot write() throws IOException {
        LogId last = new LogId(1, index.incrementAndGet());
        Member only = Member.joining(Endpoint.parse("n1=127.0.0.1:1"), Suffrage.VOTER);
        Configuration alone = Configuration.bootstrap(List.of(only));
        try (SnapshotStore.Writer writer = store.begin(new SnapshotMetadata(last, 1, alone, 0))) {
            OutputStream output = writer.output();
            for (int i = 0; i < mib * PIECES_PER_MIB; i++) {
                pieces.get(i % pieces.size()).writeTo(output);
            }
            output.close();
            written = writer.commit();
            return written;
        }
    }

    /** Reads and verifies the latest snapshot. */
    @Benchmark
    public long read() throws IOException {
        byte[] buffer = BUFFER.get();
        long total = 0;
        try (InputStream input = store.open(written)) {
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                total += count;
            }
        }
        return total;
    }
}
