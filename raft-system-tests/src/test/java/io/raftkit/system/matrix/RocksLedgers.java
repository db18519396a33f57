package io.raftkit.system.matrix;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import io.raftkit.storage.rocksdb.RocksDbTypedStateMachine;
import java.util.AbstractMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@link Ledger} in RocksDB. It commits often and claims no size, so that the log is compacted early. */
final class RocksLedgers {
    private RocksLedgers() {}

    private static Ledger ledgerIn(RocksDbState state) {
        return new Ledger(new Entries(state.family("entries")));
    }

    private static Optional<QueryCapture<String>> reportOf(RocksDbState state, String query) {
        return query.equals(Ledger.REPORT)
                ? Optional.of(state.captureQuery(frozen -> new Ledger(new Entries(frozen.family("entries"))).report()))
                : Optional.empty();
    }

    private static final class Entries extends AbstractMap<String, Long> {
        private final ColumnFamily family;

        Entries(ColumnFamily family) {
            this.family = family;
        }

        @Override
        public @Nullable Long get(Object key) {
            return family.get(Bytes.utf8(key.toString()))
                    .map(value -> Long.valueOf(value.toUtf8()))
                    .orElse(null);
        }

        @Override
        public @Nullable Long put(String key, Long value) {
            Long former = get(key);
            family.put(Bytes.utf8(key), Bytes.utf8(value.toString()));
            return former;
        }

        @Override
        public @Nullable Long remove(Object key) {
            Long former = get(key);
            family.delete(Bytes.utf8(key.toString()));
            return former;
        }

        @Override
        public Set<Map.Entry<String, Long>> entrySet() {
            Set<Map.Entry<String, Long>> all = new HashSet<>();
            for (Map.Entry<Bytes, Bytes> each : family.all()) {
                all.add(Map.entry(
                        each.getKey().toUtf8(), Long.valueOf(each.getValue().toUtf8())));
            }
            return all;
        }
    }

    static final class OfBytes extends RocksDbStateMachine {
        private final Ledger ledger = ledgerIn(state());
        private boolean isCommitDue;

        OfBytes(RocksDbState state) {
            super(state);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            Ledger.Deposit deposit = BytesLedgers.decode(command);
            isCommitDue |= deposit.serial() % Cluster.SNAPSHOT_ENTRIES == 0;
            return Bytes.utf8(ledger.deposit(context, deposit));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(ledger.query(query.toUtf8()));
        }

        @Override
        public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
            return reportOf(state(), query.toUtf8()).map(report -> report.map(Bytes::utf8));
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            ledger.sessionEnded(session);
        }

        @Override
        public Optional<TimedCommand<Bytes>> nextTimer() {
            return ledger.nextTimer().map(timer -> timer.map(BytesLedgers::encode));
        }

        @Override
        public boolean isCommitDue() {
            return isCommitDue;
        }

        @Override
        public Commit commit(Bytes position) {
            isCommitDue = false;
            return super.commit(position);
        }

        @Override
        public long sizeBytes() {
            return 0;
        }
    }

    static final class OfRecords extends RocksDbTypedStateMachine<Ledger.Deposit, String, String> {
        private final Ledger ledger = ledgerIn(state());
        private boolean isCommitDue;

        OfRecords(RocksDbState state) {
            super(state);
        }

        @Override
        public String apply(ApplyContext context, Ledger.Deposit deposit) {
            isCommitDue |= deposit.serial() % Cluster.SNAPSHOT_ENTRIES == 0;
            return ledger.deposit(context, deposit);
        }

        @Override
        public String query(String query) {
            return ledger.query(query);
        }

        @Override
        public Optional<QueryCapture<String>> captureQuery(String query) {
            return reportOf(state(), query);
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            ledger.sessionEnded(session);
        }

        @Override
        public Optional<TimedCommand<Ledger.Deposit>> nextTimer() {
            return ledger.nextTimer();
        }

        @Override
        public boolean isCommitDue() {
            return isCommitDue;
        }

        @Override
        public DurableStateMachine.Commit commit(Bytes position) {
            isCommitDue = false;
            return super.commit(position);
        }

        @Override
        public long sizeBytes() {
            return 0;
        }
    }
}
