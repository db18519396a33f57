package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a {@link SharedLog} as a {@link LogStore}, so that the contracts for log stores apply to it. Each
 * {@link #write} and {@link #reset} also changes the log of a second replica, the neighbour.
 */
final class ReplicaBesideNeighbour implements LogStore, RiskSource, Verifiable {
    private static final GroupId NEIGHBOUR = GroupId.of("neighbour");
    private static final int ENTRIES_PER_WRITE = 3;

    private final SharedLog shared;
    private final RandomGenerator random;
    private @Nullable LogStore replica;
    private @Nullable LogStore neighbour;
    private LogId last = LogId.ZERO;
    private long term;
    private long steps;
    private volatile LogId durable = LogId.ZERO;

    /** Draws incarnations from {@code random}. */
    ReplicaBesideNeighbour(SharedLog shared, RandomGenerator random) {
        this.shared = shared;
        this.random = random;
    }

    /** Recovers the shared log and both replicas. The context's group id also serves as the deployment's name. */
    @Override
    public RecoveredLog recover(Context context) {
        shared.recover(
                new SharedLog.Context(context.group(), context.self(), context.disk(), context.listener(), random));
        neighbour = open(NEIGHBOUR);
        RecoveredLog other = neighbour.recover(new Context(NEIGHBOUR, context.self(), context.disk()));
        last = other.last();
        term = Math.max(last.term(), other.hardState().term()) + 1;
        assertThat(neighbour.read(other.base().index(), Long.MAX_VALUE, Long.MAX_VALUE))
                .as("a replica has only the entries that were written to it")
                .allMatch(entry -> entry.equals(entry(entry.id())));
        replica = open(context.group());
        return replica.recover(context);
    }

    private LogStore open(GroupId group) {
        if (!shared.replicas().containsKey(group)) {
            shared.create(group);
        }
        return shared.open(group);
    }

    private LogStore replica() {
        return Objects.requireNonNull(replica, "recover() has not succeeded");
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        changeNeighbour();
        return replica().write(write);
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        CompletionStage<Void> stage = replica().reset(lastIncluded);
        changeNeighbour();
        return stage;
    }

    /**
     * Changes the neighbour's log. Its indexes stay close to those of the replica under test, so that the test notices
     * if the store applies a change to the wrong replica.
     */
    private void changeNeighbour() {
        LogStore other = Objects.requireNonNull(neighbour);
        steps++;
        if (steps % 11 == 0) {
            last = new LogId(term, last.index() + 1);
            var _ = other.reset(last);
            return;
        }
        if (steps % 2 == 0 && durable.index() > 0) {
            other.compact(durable);
        }
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= ENTRIES_PER_WRITE; i++) {
            entries.add(entry(new LogId(term, last.index() + i)));
        }
        var _ = other.write(new LogWrite(new HardState(term, null), LogWrite.NO_TRUNCATION, entries));
        LogId kept = entries.get(ENTRIES_PER_WRITE - 2).id();
        last = kept;
        term++;
        var _ = other.write(new LogWrite(new HardState(term, null), kept.index(), List.of()))
                .thenRun(() -> durable = kept);
    }

    private static LogEntry entry(LogId id) {
        return LogEntry.of(id, EntryType.COMMAND, id.index(), Bytes.utf8("neighbour " + id));
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return replica().read(after, upTo, maxBytes);
    }

    @Override
    public void compact(LogId upTo) {
        replica().compact(upTo);
    }

    @Override
    public boolean isDurable() {
        return replica == null ? shared.isDurable() : replica.isDurable();
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(replica);
    }

    @Override
    public Verifier verifier() {
        return Verifiable.of(replica());
    }

    @Override
    @SuppressWarnings("try") // the resources are only closed
    public void close() {
        try (shared;
                LogStore second = neighbour;
                LogStore first = replica) {
            // Closes both replicas and the shared log, even if closing one of them throws.
        }
    }
}
