package io.raftkit.store;

import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.NoSpaceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Keeps entries in a list, and records the calls that change it. */
final class RecordingLog implements BlockingLog {
    final List<String> calls = new ArrayList<>();
    final List<LogEntry> entries = new ArrayList<>();
    Runnable duringSync = () -> {};
    Runnable duringClose = () -> {};
    Runnable duringCompaction = () -> {};
    boolean failing;
    Incarnation incarnation = new Incarnation(new UUID(1, 2));

    /** Runs on the caller's thread. Gets whether the call is a sync, and the number of appended entries. */
    BiConsumer<Boolean, Integer> duringWork = (isSync, appended) -> {};

    /** How many more entries there is space for. */
    int space = Integer.MAX_VALUE;

    /** How often there is something to preallocate; negative if there is no space for it. */
    int pieces;

    @Override
    public RecoveredLog recover(GroupId group, NodeId self) throws IOException {
        if (failing) {
            throw new IOException("no file");
        }
        return new RecoveredLog.Scan(incarnation, LogId.ZERO).finish();
    }

    @Override
    public void hardState(HardState state) {
        calls.add("hardState " + state.term());
    }

    @Override
    public void truncateAfter(long index) {
        calls.add("truncateAfter " + index);
        entries.removeIf(entry -> entry.index() > index);
    }

    @Override
    public void append(List<LogEntry> more) throws IOException {
        if (more.size() > space) {
            throw new NoSpaceException("no space for " + more.size() + " entries");
        }
        space -= more.size();
        calls.add("append " + more.stream().map(LogEntry::index).toList());
        entries.addAll(more);
        duringWork.accept(false, more.size());
    }

    @Override
    public void reset(LogId lastIncluded) throws IOException {
        if (space == 0) {
            throw new NoSpaceException("no space for a reset");
        }
        calls.add("reset " + lastIncluded);
        entries.clear();
    }

    @Override
    public void compact(LogId upTo) {
        calls.add("compact " + upTo);
        duringCompaction.run();
    }

    @Override
    public boolean preallocate() throws IOException {
        if (failing) {
            throw new IOException("no allocation");
        }
        if (pieces < 0) {
            throw new NoSpaceException("no space for later");
        }
        if (pieces > 0) {
            calls.add("preallocate");
            pieces--;
        }
        return pieces > 0;
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return entries.stream()
                .filter(entry -> entry.index() > after && entry.index() <= upTo)
                .toList();
    }

    @Override
    public void sync() throws IOException {
        calls.add("sync");
        duringWork.accept(true, 0);
        Runnable now = duringSync;
        duringSync = () -> {};
        CompletableFuture.runAsync(now).join();
        if (failing) {
            throw new IOException("no sync");
        }
    }

    @Override
    public void close() {
        calls.add("close");
        duringClose.run();
    }
}
