package io.raftkit.system.workloads;

import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The disk of a machine. As in the shipped stores, one sync makes the queued writes of all groups durable. */
final class VirtualDisk {
    private final VirtualTime time;
    private final Platform platform;
    private final RandomGenerator random;
    private List<CompletableFuture<Void>> queued = new ArrayList<>();
    private long queuedBytes;
    private long stalledUntil;
    private boolean isSyncing;

    VirtualDisk(VirtualTime time, Platform platform, RandomGenerator random) {
        this.time = time;
        this.platform = platform;
        this.random = random;
    }

    /** Creates a log in memory whose writes wait for this disk. */
    LogStore newLog() {
        return new Log();
    }

    /** Delays the syncs that begin from now on until this time. */
    void stallUntil(long nanos) {
        stalledUntil = nanos;
    }

    private CompletionStage<Void> enqueue(long bytes) {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        queued.add(durable);
        queuedBytes += bytes;
        if (!isSyncing) {
            sync();
        }
        return durable;
    }

    private void sync() {
        List<CompletableFuture<Void>> writes = queued;
        isSyncing = !writes.isEmpty();
        if (!isSyncing) {
            return;
        }
        long nanos = Math.max(0, stalledUntil - time.now())
                + (long) (TimeUnit.MILLISECONDS.toNanos(platform.syncMillis()) * (0.75 + random.nextDouble() / 2))
                + TimeUnit.SECONDS.toNanos(queuedBytes) / platform.diskBytesPerSecond();
        queued = new ArrayList<>();
        queuedBytes = 0;
        time.schedule(nanos, VirtualTime.Owner.SIMULATION, () -> {
            writes.forEach(write -> write.complete(null));
            sync();
        });
    }

    private final class Log implements LogStore {
        private final MemoryLogStore memory = new MemoryLogStore();

        @Override
        public RecoveredLog recover(Context context) {
            return memory.recover(context);
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            var _ = memory.write(write);
            return enqueue(LogEntry.sizeBytes(write.entries()));
        }

        @Override
        public CompletionStage<Void> reset(LogId lastIncluded) {
            var _ = memory.reset(lastIncluded);
            return enqueue(0);
        }

        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            return memory.read(after, upTo, maxBytes);
        }

        @Override
        public void compact(LogId upTo) {
            memory.compact(upTo);
        }

        @Override
        public boolean isDurable() {
            return false;
        }

        @Override
        public void close() {
            memory.close();
        }
    }
}
