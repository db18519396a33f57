package io.raftkit.bench.micro;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Operations;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An adapter that compresses must gain nothing from the values of the benchmarks. */
class DistinctValuesTest {
    @TempDir
    Path directory;

    @Test
    void entriesDifferWithinAndBetweenBatches() throws Exception {
        List<LogEntry> written = new ArrayList<>();
        AppendSuite suite = new DurableAppendBenchmark() {
            @Override
            AppendTarget open(Path unused) {
                return new AppendTarget() {
                    @Override
                    public void append(LogWrite write) {
                        written.addAll(write.entries());
                    }

                    @Override
                    public void close() {}
                };
            }
        };
        suite.batch = 1024;
        suite.size = 256;
        suite.prepare(directory);

        for (int i = 0; i < 3; i++) {
            suite.encode();
            suite.appendNext();
        }

        assertDistinct(written.stream().map(LogEntry::payload).toList(), 3 * 1024);
    }

    @Test
    void entriesOfAMessageDiffer() {
        var message = (Message.AppendEntries) Samples.appendEntries(64).message();

        assertDistinct(message.entries().stream().map(LogEntry::payload).toList(), 64);
    }

    @Test
    void eachKeyOfAClusterHasItsOwnValue() {
        try (Operations operations = new Operations("write", AdapterKind.STATE.factory("counter"), 10_000, 256)) {
            assertDistinct(
                    IntStream.range(0, 10_000).mapToObj(operations::command).toList(), 10_000);
        }
    }

    @Test
    void piecesOfASnapshotDiffer() throws Exception {
        SnapshotBenchmark benchmark = new SnapshotBenchmark();
        benchmark.snapshots = "file";
        benchmark.mib = 1;
        benchmark.prepare(directory);
        benchmark.stop();

        try (SnapshotStore store = AdapterKind.SNAPSHOTS.factory("file").snapshots(DiskSuite.SELF, directory);
                InputStream input = store.open(store.latest().orElseThrow())) {
            Bytes state = Bytes.wrap(input.readAllBytes());
            assertDistinct(
                    IntStream.range(0, 1024)
                            .mapToObj(i -> state.slice(i * 1024, 1024))
                            .toList(),
                    1024);
        }
    }

    @Test
    void longValuesDoNotFillTheHeap() {
        assertThat(Samples.commands(10_000, 1 << 20)).hasSize(16);
    }

    private static void assertDistinct(List<Bytes> values, int count) {
        assertThat(values.stream().distinct().count()).as("distinct values").isEqualTo(count);
    }
}
