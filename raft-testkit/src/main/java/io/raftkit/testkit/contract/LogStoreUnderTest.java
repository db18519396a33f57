package io.raftkit.testkit.contract;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A log store under test, with a model of the contents that it may have, across restarts and crashes. */
final class LogStoreUnderTest {
    static final NodeId SELF = NodeId.of("n1");
    private static final int MOST_REMEMBERED = 500;

    private final GroupId group;
    private final Supplier<ManualEventLoop> loops;
    private final Supplier<LogStore> opener;
    private final List<LogOperation> operations = new ArrayList<>();

    /** The expected log when the store was opened, then after each write or reset since. */
    private final List<LogModel> models = new ArrayList<>(List.of(LogModel.EMPTY));

    private final List<LogModel> overwritten = new ArrayList<>();
    private final List<CompletableFuture<Void>> stages = new ArrayList<>();
    private ManualEventLoop loop = new ManualEventLoop();
    private @Nullable LogStore store;
    private @Nullable Incarnation incarnation;
    private @Nullable String disorder;
    private int durable;
    private long compacted;
    private boolean isReportedFull;

    /** {@code opener} creates the store each time that it is opened. */
    LogStoreUnderTest(Supplier<LogStore> opener) {
        this(GroupId.DEFAULT, ManualEventLoop::new, opener);
    }

    /** The log of {@code group}, which gets its disk loop from {@code loops} each time that it is opened. */
    LogStoreUnderTest(GroupId group, Supplier<ManualEventLoop> loops, Supplier<LogStore> opener) {
        this.group = group;
        this.loops = loops;
        this.opener = opener;
    }

    ManualEventLoop loop() {
        return loop;
    }

    LogStore store() {
        return Objects.requireNonNull(store, "the store is not open");
    }

    /** The log that reads must return. */
    LogModel current() {
        return models.getLast();
    }

    /** Entries up to this index may have been compacted. */
    long floor() {
        return Math.max(compacted, current().base().index());
    }

    /** Whether all operations have completed successfully. */
    boolean isAllDurable() {
        return durable == models.size() - 1;
    }

    /**
     * Opens the store, and checks that it contains all acknowledged writes.
     *
     * @param when the preceding events, for the failure message
     * @throws StorageException if the store throws it
     */
    RecoveredLog open(String when) {
        ManualEventLoop before = loop;
        loop = loops.get();
        store = null;
        LogStore opened = opener.get();
        store = opened;
        isReportedFull = false;
        stages.clear();
        RecoveredLog recovered = opened.recover(new LogStore.Context(group, SELF, loop, listener()));
        checkIncarnation(recovered, when);
        LogModel found = LogModel.read(opened, recovered, when);
        overwritten.addAll(models.subList(0, durable));
        RecoveryCheck verdict = new RecoveryCheck(allowed(), List.copyOf(overwritten), compacted);
        LogModel matched =
                verdict.match(found).orElseThrow(() -> new AssertionError(when + ": " + verdict.explain(found)));
        // A replica that is reopened while its SharedLog stays open may show a compaction that is not durable yet.
        LogModel settled = loop.equals(before) && isAllDurable() ? current() : matched;
        overwritten.addAll(models.subList(durable, models.size()));
        int tooMany = Math.max(0, overwritten.size() - MOST_REMEMBERED);
        overwritten.subList(0, tooMany).clear();
        models.clear();
        operations.clear();
        models.add(settled);
        durable = 0;
        return recovered;
    }

    private DiskListener listener() {
        return new DiskListener() {
            @Override
            public void full() {
                isReportedFull = true;
            }

            @Override
            public void hasRoom() {
                isReportedFull = false;
            }
        };
    }

    /** Whether the store's latest report to its {@link DiskListener} was that the disk is full. */
    boolean isReportedFull() {
        return isReportedFull;
    }

    /** The operations since the store was opened that have not completed. */
    List<CompletableFuture<Void>> waiting() {
        return stages.stream().filter(stage -> !stage.isDone()).toList();
    }

    /** The operations since the store was opened that have failed. */
    List<CompletableFuture<Void>> failed() {
        return stages.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .toList();
    }

    private void checkIncarnation(RecoveredLog recovered, String when) {
        if (incarnation != null && !incarnation.equals(recovered.incarnation())) {
            throw new AssertionError(when + ": the store has lost its incarnation: expected " + incarnation + ", found "
                    + recovered.incarnation());
        }
        incarnation = recovered.incarnation();
    }

    private List<LogModel> allowed() {
        List<LogModel> allowed = new ArrayList<>(models.subList(durable, models.size()));
        for (int i = durable; i < operations.size(); i++) {
            allowed.addAll(allowed.size() - 1, operations.get(i).parts(models.get(i)));
        }
        return allowed;
    }

    /**
     * Performs an operation and records its completion. Skips a compaction unless all writes are durable, because a
     * node compacts only durable entries.
     */
    CompletionStage<Void> perform(LogOperation operation) {
        if (operation instanceof LogOperation.Compact compact) {
            return compact(compact);
        }
        LogModel next = operation.after(current());
        int number = models.size();
        operations.add(operation);
        models.add(next);
        CompletionStage<Void> stage = operation.on(store());
        stages.add(stage.toCompletableFuture());
        var _ = stage.thenRun(() -> acknowledged(number));
        return stage;
    }

    private CompletionStage<Void> compact(LogOperation.Compact compact) {
        if (!isAllDurable()) {
            return CompletableFuture.completedStage(null);
        }
        compacted = Math.max(compacted, compact.upTo().index());
        return compact.on(store());
    }

    /** Writes to the log. */
    CompletionStage<Void> write(@Nullable HardState hardState, long truncateAfter, List<LogEntry> entries) {
        return perform(new LogOperation.Write(new LogWrite(hardState, truncateAfter, entries)));
    }

    private void acknowledged(int number) {
        if (number < durable) {
            disorder = "writes complete out of order: write " + number + " after write " + durable;
        }
        durable = Math.max(durable, number);
    }

    /** Runs all tasks of the disk loop. */
    void runDiskLoop() {
        loop.runAll();
        checkOrder();
    }

    /** Checks that writes have completed in order. */
    void checkOrder() {
        if (disorder != null) {
            throw new AssertionError(disorder);
        }
    }

    /** Checks that the store returns the entries of the model. */
    void checkReads(String when) {
        long from = floor();
        EntryComparison.checkEqual(
                when + ": read() does not return the written entries after " + from,
                current().after(from),
                store().read(from, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /** Closes the store if there is one, and ignores failures. */
    void closeQuietly() {
        if (store != null) {
            CrashableLogStore.closeQuietly(store);
        }
    }

    /** Closes the store, which must make all writes durable. */
    void close() {
        store().close();
        durable = models.size() - 1;
    }
}
