package io.raftkit.system.planted;

import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SharedLog;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The only replica of a shared log, as the log of a standalone node. */
final class SoleReplica implements LogStore {
    private final SharedLog shared;
    private final RandomGenerator random;
    private @Nullable LogStore replica;

    SoleReplica(SharedLog shared, RandomGenerator random) {
        this.shared = shared;
        this.random = random;
    }

    @Override
    public RecoveredLog recover(Context context) {
        shared.recover(
                new SharedLog.Context(context.group(), context.self(), context.disk(), DiskListener.NONE, random));
        if (shared.replicas().isEmpty()) {
            shared.create(context.group());
        }
        replica = shared.open(context.group());
        return replica.recover(context);
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        return Objects.requireNonNull(replica).write(write);
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        return Objects.requireNonNull(replica).reset(lastIncluded);
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return Objects.requireNonNull(replica).read(after, upTo, maxBytes);
    }

    @Override
    public void compact(LogId upTo) {
        Objects.requireNonNull(replica).compact(upTo);
    }

    @Override
    public void close() {
        shared.close();
    }
}
