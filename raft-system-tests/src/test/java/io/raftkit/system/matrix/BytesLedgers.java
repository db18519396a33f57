package io.raftkit.system.matrix;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Optional;
import org.mapdb.Serializer;

/** The {@link Ledger} as state machines whose commands are bytes. */
final class BytesLedgers {
    private BytesLedgers() {}

    static Bytes encode(Ledger.Deposit deposit) {
        return Bytes.utf8(deposit.serial() + "," + deposit.account() + "," + deposit.amount());
    }

    static Ledger.Deposit decode(Bytes command) {
        String[] fields = command.toUtf8().split(",", -1);
        return new Ledger.Deposit(Long.parseLong(fields[0]), fields[1], Long.parseLong(fields[2]));
    }

    static final class OnHeap implements StateMachine {
        private final Ledger ledger = new Ledger(new HashMap<>());

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return Bytes.utf8(ledger.deposit(context, decode(command)));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(ledger.query(query.toUtf8()));
        }

        @Override
        public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
            return ledger.captureQuery(query.toUtf8()).map(report -> report.map(Bytes::utf8));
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
        public Capture capture() {
            return ledger.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            ledger.restore(source);
        }
    }

    /** Commits often and claims no size, so that the log is compacted early. */
    static final class OnDisk extends MapDbStateMachine {
        private Ledger ledger = open();
        private boolean isCommitDue;

        OnDisk(MapDbState state) {
            super(state);
        }

        private Ledger open() {
            return new Ledger(state().map("entries", Serializer.STRING, Serializer.LONG));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            Ledger.Deposit deposit = decode(command);
            isCommitDue |= deposit.serial() % Cluster.SNAPSHOT_ENTRIES == 0;
            return Bytes.utf8(ledger.deposit(context, deposit));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(ledger.query(query.toUtf8()));
        }

        @Override
        public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
            return ledger.captureQuery(query.toUtf8()).map(report -> report.map(Bytes::utf8));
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

        @Override
        public void restore(InputStream source) throws IOException {
            try (InputStream buffered = new BufferedInputStream(source)) {
                super.restore(buffered);
            }
            ledger = open();
        }
    }
}
