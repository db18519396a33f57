package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.RiskSource;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a log store under test, or one replica of a shared log. Compares all reads with the writes before them, and
 * reports to the observers when writes become durable.
 */
final class CheckedLogStore implements LogStore, RiskSource {
    private record Change(long number, @Nullable LogWrite write, LogId reset, long resetHash) {
        void apply(LogImage image) {
            if (write == null) {
                image.reset(reset, resetHash);
            } else {
                image.apply(write, write.entries().size());
            }
        }
    }

    private final LogStore store;
    private final ExpectedLog contents;
    private final StoreContext context;
    private final NodeView view;
    private final boolean isReopenedReplica;
    private final Deque<Change> pending = new ArrayDeque<>();
    private long lastNumber;
    private long compacted;
    private boolean isOpen;
    private boolean hasFailed;
    private boolean detached;

    /**
     * Wraps {@code store}, which must recover {@code contents}.
     *
     * @param isReopenedReplica whether its shared log has stayed open since an earlier opening of this replica. A crash
     *     may then undo a compaction that {@link #recover} has reported
     */
    CheckedLogStore(LogStore store, ExpectedLog contents, StoreContext context, boolean isReopenedReplica) {
        this.store = store;
        this.contents = contents;
        this.context = context;
        this.view = context.view();
        this.isReopenedReplica = isReopenedReplica;
    }

    @Override
    public RecoveredLog recover(Context loops) {
        return asFound(open(loops), loops.stateIndex());
    }

    /**
     * Returns the log that the store recovered. It may omit configurations up to {@code stateIndex}, but nothing else.
     *
     * @throws Violation if it omits anything else
     */
    private RecoveredLog asFound(RecoveredLog found, long stateIndex) {
        LogImage kept = view.log().copy();
        kept.compact(found.base().index());
        RecoveredLog expected = kept.recovered(view.disk().incarnation());
        if (!found.termStarts().equals(expected.termStarts())
                || !found.configurations()
                        .containsAll(expected.configurations().stream()
                                .filter(entry -> entry.index() > stateIndex)
                                .toList())) {
            throw new Violation("Log Store", view.id() + ": recover() returned " + found + " instead of " + expected);
        }
        return new RecoveredLog(
                expected.incarnation(),
                expected.former(),
                expected.hardState(),
                expected.base(),
                expected.termStarts(),
                expected.lastIndex(),
                expected.lastTimestamp(),
                found.configurations());
    }

    private RecoveredLog open(Context loops) {
        RecoveredLog found = store.recover(loops);
        List<LogEntry> entries = store.read(found.base().index(), Long.MAX_VALUE, Long.MAX_VALUE);
        LogImage settled = contents.matchingContent(found, entries);
        if (isReopenedReplica) {
            compacted = found.base().index();
        } else {
            settled.compact(found.base().index());
        }
        view.durable().copyFrom(settled);
        view.log().copyFrom(settled);
        isOpen = true;
        return found;
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        if (detached) {
            return store.write(write);
        }
        context.observers().writing(view, write);
        CompletionStage<Void> stage = track(store.write(write), new Change(++lastNumber, write, LogId.ZERO, 0));
        if (!write.entries().isEmpty()) {
            context.observers().written(view, write.entries().getFirst().index());
        }
        return stage;
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        if (detached) {
            return store.reset(lastIncluded);
        }
        context.observers().reset(view, lastIncluded);
        Change change =
                new Change(++lastNumber, null, lastIncluded, context.hashes().at(lastIncluded));
        return track(store.reset(lastIncluded), change);
    }

    /**
     * Applies a change to the log in {@link NodeView}. When the change is durable, the observers are notified before
     * the returned stage completes.
     */
    private CompletionStage<Void> track(CompletionStage<Void> stage, Change change) {
        change.apply(view.log());
        pending.add(change);
        return stage.whenComplete((done, failure) -> {
            if (failure != null) {
                hasFailed = true;
            } else if (!detached) {
                durable(change);
            }
        });
    }

    private void durable(Change change) {
        if (pending.isEmpty() || pending.element().number() != change.number()) {
            context.observers().report(new Violation("Log Store", view.id() + ": writes became durable out of order"));
        }
        pending.remove(change);
        change.apply(view.durable());
        context.observers().persisted(view);
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        List<LogEntry> found = store.read(after, upTo, maxBytes);
        List<LogEntry> written = view.log().read(after, upTo, maxBytes);
        boolean mayBeMissing = hasFailed || (found.isEmpty() && after < compacted);
        if (!detached && !found.equals(written) && !mayBeMissing) {
            context.observers()
                    .report(new Violation(
                            "Log Store", view.id() + ": read() returned " + found + " instead of " + written));
        }
        return found;
    }

    @Override
    public void compact(LogId upTo) {
        compacted = Math.max(compacted, upTo.index());
        store.compact(upTo);
    }

    /**
     * Lists the contents that a crash may leave: the durable log, then the result of each pending write and of each
     * part of it.
     */
    private List<LogImage> possible() {
        List<LogImage> images = new ArrayList<>();
        LogImage image = view.durable().copy();
        images.add(image.copy());
        for (Change change : pending) {
            LogWrite write = change.write();
            if (write != null && write.hardState() != null) {
                LogImage part = image.copy();
                part.hardState(write.hardState());
                images.add(part);
            }
            for (int count = 0; write != null && count < write.entries().size(); count++) {
                LogImage part = image.copy();
                part.apply(write, count);
                images.add(part);
            }
            change.apply(image);
            images.add(image.copy());
        }
        return images;
    }

    @Override
    public boolean isDurable() {
        return store.isDurable();
    }

    /** Whether a write has failed. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Whether the store has crashed or is closed. */
    boolean isDetached() {
        return detached;
    }

    /** The process ends: writes that become durable from now on are not acknowledged. */
    void detach() {
        detached = true;
    }

    /** Records in {@link ExpectedLog} which contents the next process may recover, unless this store never opened. */
    void recordPossible() {
        if (isOpen) {
            contents.recordPossible(possible(), compacted);
        }
    }

    /** The bytes of the entries that the store must keep, if it adds {@code recordBytes} to each. */
    long liveBytes(int recordBytes) {
        List<LogEntry> live =
                view.log().read(Math.max(compacted, view.log().base().index()), Long.MAX_VALUE, Long.MAX_VALUE);
        return LogEntry.sizeBytes(live) + (long) recordBytes * live.size();
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(store);
    }

    /** Closes the store. Unless a write has failed, all pending writes count as durable afterwards. */
    @Override
    public void close() {
        store.close();
        if (!detached && !hasFailed) {
            while (!pending.isEmpty()) {
                durable(pending.element());
            }
            detach();
            recordPossible();
        }
    }
}
