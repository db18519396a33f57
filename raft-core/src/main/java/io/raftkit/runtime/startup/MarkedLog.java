package io.raftkit.runtime.startup;

import io.raftkit.damage.InitFile;
import io.raftkit.error.StorageException;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogStore.Context;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@link LogMark}s for a node: refuses a moved or incomplete log, and stores an inherited incarnation along
 * with each vote.
 */
public final class MarkedLog implements LogStore, RiskSource, Verifiable, InitFile.Source {
    /** Examines a log after it is opened, and before anything is written. */
    @FunctionalInterface
    public interface Check {
        /**
         * Returns the incarnation of the log to go on with it, or a new one to empty it.
         *
         * @throws StorageException to refuse the log
         */
        Incarnation incarnationFor(RecoveredLog log);
    }

    private final LogStore store;
    private final Check check;
    private final boolean isForRestore;

    /**
     * The incarnation that is stored with each vote ({@link LogMark.Inherited}); null if the node uses the one that its
     * store generated.
     */
    private volatile @Nullable Incarnation inherited;

    public MarkedLog(LogStore store, Check check) {
        this(store, check, false);
    }

    private MarkedLog(LogStore store, Check check, boolean isForRestore) {
        this.store = store;
        this.check = check;
        this.isForRestore = isForRestore;
    }

    /** The same log for a restore, which may repeat one that has failed. */
    public static LogStore forRestore(LogStore log) {
        return log instanceof MarkedLog marked ? new MarkedLog(marked.store, marked.check, true) : log;
    }

    /** Wraps a store, unless it is wrapped already. */
    public static LogStore of(LogStore store) {
        return store instanceof MarkedLog ? store : new MarkedLog(store, RecoveredLog::incarnation);
    }

    /** The store inside, to examine its type. Writing to it would bypass the marks. */
    public LogStore unwrapped() {
        return store;
    }

    @Override
    public RecoveredLog recover(Context context) {
        RecoveredLog stored = store.recover(context);
        boolean isRepeated = isForRestore && stored.hardState().equals(LogMark.RESTORING.encode());
        RecoveredLog log = isRepeated ? stored : LogMark.usable(stored, context.self());
        Incarnation incarnation = check.incarnationFor(log);
        inherited = incarnation.equals(stored.incarnation()) ? null : incarnation;
        if (incarnation.equals(log.incarnation())) {
            return log;
        }
        // No need to wait: writes are ordered, so these are durable before any later vote or entry, and if they fail,
        // so does the next write.
        var _ = store.reset(LogId.ZERO);
        var _ = write(new LogWrite(HardState.INITIAL, LogWrite.NO_TRUNCATION, List.of()));
        return new RecoveredLog.Scan(incarnation, LogId.ZERO).finish();
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        HardState state = write.hardState();
        Incarnation incarnation = inherited;
        if (state == null || incarnation == null) {
            return store.write(write);
        }
        HardState marked = new LogMark.Inherited(incarnation, state).encode();
        return store.write(new LogWrite(marked, write.truncateAfter(), write.entries()));
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        return store.reset(lastIncluded);
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return store.read(after, upTo, maxBytes);
    }

    @Override
    public void compact(LogId upTo) {
        store.compact(upTo);
    }

    @Override
    public boolean isDurable() {
        return store.isDurable();
    }

    @Override
    public Optional<InitFile> initFile() {
        return check instanceof LogBinding bound ? Optional.of(new InitFile(bound.directory())) : InitFile.of(store);
    }

    @Override
    public Verifier verifier() {
        return Verifiable.of(store);
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(store);
    }

    @Override
    public void close() {
        store.close();
    }
}
