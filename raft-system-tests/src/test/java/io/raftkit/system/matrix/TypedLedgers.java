package io.raftkit.system.matrix;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbTypedStateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.mapdb.Serializer;

/** The {@link Ledger} as state machines whose commands are records. */
final class TypedLedgers {
    static final Protocol<Ledger.Deposit, String, String> PROTOCOL =
            new Protocol<>(JsonCodec.of(Ledger.Deposit.class), Codec.TEXT, Codec.TEXT);

    private TypedLedgers() {}

    static final class OnHeap implements TypedStateMachine<Ledger.Deposit, String, String> {
        private final Ledger ledger = new Ledger(new HashMap<>());

        @Override
        public String apply(ApplyContext context, Ledger.Deposit deposit) {
            return ledger.deposit(context, deposit);
        }

        @Override
        public String query(String query) {
            return ledger.query(query);
        }

        @Override
        public Optional<QueryCapture<String>> captureQuery(String query) {
            return ledger.captureQuery(query);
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
        public Capture capture() {
            return ledger.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            ledger.restore(source);
        }
    }

    static final class Declared extends DeclaredStateMachine<Ledger.Deposit, String, String, Map<String, Long>> {
        Declared() {
            super(Map.of());
        }

        @Override
        public Optional<QueryCapture<String>> captureQuery(String query) {
            return new Ledger(state()).captureQuery(query);
        }

        @Override
        public String apply(ApplyContext context, Ledger.Deposit deposit) {
            Map<String, Long> entries = new HashMap<>(state());
            String balance = new Ledger(entries).deposit(context, deposit);
            setState(entries);
            return balance;
        }

        @Override
        public String query(String query) {
            return new Ledger(state()).query(query);
        }

        @Override
        public Optional<TimedCommand<Ledger.Deposit>> nextTimer() {
            return new Ledger(state()).nextTimer();
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            Map<String, Long> entries = new HashMap<>(state());
            new Ledger(entries).sessionEnded(session);
            setState(entries);
        }
    }

    /** Commits often and claims no size, so that the log is compacted early. */
    static final class OnDisk extends MapDbTypedStateMachine<Ledger.Deposit, String, String> {
        private Ledger ledger = open();
        private boolean isCommitDue;

        OnDisk(MapDbState state) {
            super(state);
        }

        private Ledger open() {
            return new Ledger(state().map("entries", Serializer.STRING, Serializer.LONG));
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
            return ledger.captureQuery(query);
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

        @Override
        public void restore(InputStream source) throws IOException {
            try (InputStream buffered = new BufferedInputStream(source)) {
                super.restore(buffered);
            }
            ledger = open();
        }
    }
}
