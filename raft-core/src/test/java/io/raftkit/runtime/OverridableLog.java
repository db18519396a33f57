package io.raftkit.runtime;

import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A log in memory, for tests that override some of its methods. */
abstract class OverridableLog implements LogStore {
    private final LogStore log = new MemoryLogStore();

    @Override
    public RecoveredLog recover(Context context) {
        return log.recover(context);
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        return log.write(write);
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        return log.reset(lastIncluded);
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return log.read(after, upTo, maxBytes);
    }

    @Override
    public void compact(LogId upTo) {
        log.compact(upTo);
    }

    @Override
    public boolean isDurable() {
        return log.isDurable();
    }

    @Override
    public void close() {
        log.close();
    }
}
