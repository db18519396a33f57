package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.simulation.ForwardingLog;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Stores that work only below a size which real clusters reach: one check finds each. */
class SmallStoresTest {
    private static final String LONG_LOG = "aLongLogIsWrittenAtOnceAndRecoveredWhole";

    /** A correct log in a table, with steps that a subclass gets wrong. */
    abstract static class Table extends LogStoreContract implements BlockingLog {
        private final Incarnation incarnation = new Incarnation(new UUID(1, 1));
        private final NavigableMap<Long, LogEntry> rows = new TreeMap<>();
        private HardState state = HardState.INITIAL;
        private LogId base = LogId.ZERO;

        long key(long index) {
            return index;
        }

        long recoveredRows() {
            return Long.MAX_VALUE;
        }

        void checkStatement(List<LogEntry> entries) throws IOException {}

        @Override
        protected LogStore open(Path directory) {
            return new BlockingLogStore(this);
        }

        @Override
        public RecoveredLog recover(GroupId group, NodeId self) {
            RecoveredLog.Scan scan = new RecoveredLog.Scan(incarnation, base);
            rows.values().stream().limit(recoveredRows()).forEach(scan::append);
            scan.hardState(state);
            return scan.finish();
        }

        @Override
        public void hardState(HardState next) {
            state = next;
        }

        @Override
        public void append(List<LogEntry> entries) throws IOException {
            checkStatement(entries);
            entries.forEach(entry -> rows.put(key(entry.index()), entry));
        }

        @Override
        public void truncateAfter(long index) {
            rows.tailMap(key(index), false).clear();
        }

        @Override
        public void reset(LogId lastIncluded) {
            rows.clear();
            base = lastIncluded;
        }

        @Override
        public void compact(LogId upTo) {}

        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            List<LogEntry> found = new ArrayList<>();
            long bytes = 0;
            for (long index = after + 1; index <= upTo && rows.containsKey(key(index)); index++) {
                LogEntry entry = Objects.requireNonNull(rows.get(key(index)));
                bytes += entry.sizeBytes();
                if (bytes > maxBytes && !found.isEmpty()) {
                    break;
                }
                found.add(entry);
            }
            return found;
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }

    static final class RecoversOnePage extends Table {
        @Override
        long recoveredRows() {
            return 1000;
        }
    }

    static final class RecoversOneBuffer extends Table {
        @Override
        long recoveredRows() {
            return read(0, Long.MAX_VALUE, 64 << 20).size();
        }
    }

    /** Copies all rows of the range, as a driver does whose fetch size ignores their length. */
    static final class FetchesAllRows extends Table {
        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            List<byte[]> fetched = super.read(after, upTo, Long.MAX_VALUE).stream()
                    .map(entry -> entry.payload().toByteArray())
                    .toList();
            return super.read(after, after + fetched.size(), maxBytes);
        }
    }

    /** Has the limits of old versions of SQLite and MySQL, which even the parts of a write exceed. */
    static final class InsertsInOneStatement extends Table {
        @Override
        void checkStatement(List<LogEntry> entries) throws IOException {
            if (2 * entries.size() > 999) {
                throw new IOException("too many SQL variables");
            }
            if (LogEntry.sizeBytes(entries) > 4 << 20) {
                throw new IOException("packet too large");
            }
        }
    }

    /** Has today's limits, but gets whole writes, as does any store without a {@link BlockingLogStore}. */
    static final class InsertsWholeWrites extends Table {
        @Override
        protected LogStore open(Path directory) {
            return new ForwardingLog(super.open(directory)) {
                @Override
                public CompletionStage<Void> write(LogWrite write) {
                    if (2 * write.entries().size() > 250_000) {
                        return CompletableFuture.failedFuture(new IOException("too many SQL variables"));
                    }
                    if (LogEntry.sizeBytes(write.entries()) > 16 << 20) {
                        return CompletableFuture.failedFuture(new IOException("packet too large"));
                    }
                    return super.write(write);
                }
            };
        }
    }

    static final class HasIntKeys extends Table {
        @Override
        long key(long index) {
            return (int) index;
        }
    }

    static final class HasUnsignedIntKeys extends Table {
        @Override
        long key(long index) {
            return index & 0xffff_ffffL;
        }
    }

    static final class LosesTheSecondPart extends BrokenReceiversTest.InMemory {
        @Override
        InputStream read(Snapshot snapshot, long offset) throws IOException {
            return new ByteArrayInputStream(super.read(snapshot, offset).readNBytes(5 << 20));
        }
    }

    /** Harms another writer only if its state no longer fits into its buffer. */
    static final class ClearsAllPieces extends BrokenSnapshotStoresTest.AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                OutputStream writeTo(Path file) throws IOException {
                    for (FileWriter other : writers) {
                        Files.write(other.file, new byte[0]);
                    }
                    return new BufferedOutputStream(super.writeTo(file), 1 << 20);
                }
            };
        }
    }

    static Stream<Arguments> smallOnes() {
        return Stream.of(
                Arguments.of(RecoversOnePage.class, LONG_LOG, "index 1001 is missing"),
                Arguments.of(
                        RecoversOneBuffer.class, "aLargeLogIsRecoveredWhole(java.nio.file.Path)", "a log of 72 MiB"),
                Arguments.of(
                        FetchesAllRows.class, "aLargeLogIsRecoveredWhole(java.nio.file.Path)", "has allocated 72 MiB"),
                Arguments.of(InsertsInOneStatement.class, LONG_LOG, "too many SQL variables"),
                Arguments.of(InsertsInOneStatement.class, "aWriteOfManyLargeEntriesIsKept", "packet too large"),
                Arguments.of(InsertsWholeWrites.class, LONG_LOG, "too many SQL variables"),
                Arguments.of(InsertsWholeWrites.class, "aWriteOfManyLargeEntriesIsKept", "packet too large"),
                Arguments.of(ClearsAllPieces.class, "twoSnapshotsAreWrittenSideBySide", "at the same time"),
                Arguments.of(HasIntKeys.class, "indexesAndTermsMayExceed32Bits", "around 2^31"),
                Arguments.of(HasUnsignedIntKeys.class, "indexesAndTermsMayExceed32Bits", "around 2^32"),
                Arguments.of(LosesTheSecondPart.class, "aStateMayBeWrittenAndReadInPieces", "a snapshot of 17 MiB"),
                Arguments.of(LosesTheSecondPart.class, "aSnapshotIsReceivedPieceByPiece", "a snapshot of 17 MiB"));
    }

    @ParameterizedTest
    @MethodSource("smallOnes")
    void theCheckNamesTheLimitBriefly(Class<?> contract, String check, String finding) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(finding)
                .hasSizeLessThan(1000);
    }
}
