package io.raftkit.testkit.contract;

import io.raftkit.model.LogId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An operation of a server on its log. */
sealed interface LogOperation {
    /** Performs the operation. */
    CompletionStage<Void> on(LogStore store);

    /** The log after the operation. */
    LogModel after(LogModel before);

    /** The logs that a crash during the operation may leave, besides those before and after it. */
    default List<LogModel> parts(LogModel before) {
        return List.of();
    }

    /** Writes the hard state, truncates and appends. */
    record Write(LogWrite write) implements LogOperation {
        @Override
        public CompletionStage<Void> on(LogStore store) {
            return store.write(write);
        }

        @Override
        public LogModel after(LogModel before) {
            return before.with(write);
        }

        @Override
        public List<LogModel> parts(LogModel before) {
            List<LogModel> parts = new ArrayList<>();
            if (write.hardState() != null) {
                parts.add(before.with(write.hardState()));
            }
            for (int count = 0; count < write.entries().size(); count++) {
                parts.add(before.with(write, count));
            }
            return parts;
        }
    }

    /** Drops all entries, so that the log starts after a snapshot's last entry. */
    record Reset(LogId lastIncluded) implements LogOperation {
        @Override
        public CompletionStage<Void> on(LogStore store) {
            return store.reset(lastIncluded);
        }

        @Override
        public LogModel after(LogModel before) {
            return before.reset(lastIncluded);
        }
    }

    /** Allows the store to drop durable entries up to an id. The store decides whether and when it does. */
    record Compact(LogId upTo) implements LogOperation {
        @Override
        public CompletionStage<Void> on(LogStore store) {
            store.compact(upTo);
            return CompletableFuture.completedStage(null);
        }

        @Override
        public LogModel after(LogModel before) {
            return before;
        }
    }
}
