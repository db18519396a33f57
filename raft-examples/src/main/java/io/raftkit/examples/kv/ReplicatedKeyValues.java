package io.raftkit.examples.kv;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.examples.kv.Commands.Found;
import io.raftkit.examples.kv.Written.Outcome;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A client of the replicated store, whose operations are retried until a deadline. Writes are applied once. */
public final class ReplicatedKeyValues implements KeyValues {
    private final RaftNode node;
    private final SessionWrites writes;
    private final Duration readLimit;
    private final Duration writeLimit;

    /** The latest {@link Commands#now} proposal, shared by all reads that need one. Guarded by this object. */
    private @Nullable CompletableFuture<Bytes> now;

    /**
     * A client that sends its operations to {@code node}, which may be leader or follower.
     *
     * @param deadline time after which an operation fails
     */
    public ReplicatedKeyValues(RaftNode node, Duration deadline) {
        this(node, deadline, deadline);
    }

    /**
     * A client with separate time limits for reads and writes. If the leader fails during a write, the client still
     * learns the outcome, provided that a new leader is elected within {@code writeLimit}.
     *
     * @param readLimit time after which a read fails
     * @param writeLimit time after which a write fails
     */
    public ReplicatedKeyValues(RaftNode node, Duration readLimit, Duration writeLimit) {
        this.node = node;
        this.writes = new SessionWrites(node);
        this.readLimit = readLimit;
        this.writeLimit = writeLimit;
    }

    /** Sets {@code key} to {@code value}; completes when that is committed and applied. */
    public CompletableFuture<Void> set(String key, Bytes value) {
        return write(Commands.set(key, value)).thenAccept(result -> {});
    }

    /** Sets {@code key} if it has the expected value; see {@link Commands#compareAndSet}. */
    public CompletableFuture<Found> compareAndSet(String key, Bytes expected, Bytes value, boolean orAbsent) {
        return write(Commands.compareAndSet(key, expected, value, orAbsent)).thenApply(Commands::found);
    }

    /** Removes {@code key}; completes with whether it existed. */
    public CompletableFuture<Boolean> delete(String key) {
        return write(Commands.delete(key)).thenApply(Commands::existed);
    }

    @Override
    public CompletableFuture<Written> write(Write write) {
        Bytes value = write.value();
        if (write.expected().isEmpty()
                && write.secondsToLive() == 0
                && write.id().isEmpty()) {
            return value == null
                    ? delete(write.key()).thenApply(existed -> Written.of(existed ? Outcome.DONE : Outcome.ABSENT))
                    : write(Commands.set(write.key(), value)).thenApply(Written::decode);
        }
        // A node that has just started or is catching up may not know the active application version yet. After a
        // linearizable read it does.
        return isVersionInUse()
                ? writeByVersion(write)
                : readOnce(Queries.size()).thenCompose(size -> writeByVersion(write));
    }

    private boolean isVersionInUse() {
        return node.status().configuration().levels().application() >= Commands.VERSION;
    }

    private CompletableFuture<Written> writeByVersion(Write write) {
        Bytes value = write.value();
        if (isVersionInUse()) {
            return write(Commands.write(write)).thenApply(Written::decode);
        }
        return value != null && write.secondsToLive() == 0 && write.id().isEmpty()
                ? compareAndSet(write, value)
                : completed(Outcome.NOT_YET_POSSIBLE);
    }

    /** Performs a conditional write by a read and a compare-and-set, which all application versions support. */
    private CompletableFuture<Written> compareAndSet(Write write, Bytes value) {
        return pair(write.key()).thenCompose(read -> {
            if (!write.allows(read.orElse(null))) {
                return completed(Outcome.OTHER_VALUE);
            }
            Found expected = read.isPresent() ? Found.EXPECTED_VALUE : Found.ABSENT;
            return compareAndSet(write.key(), read.map(Pair::value).orElse(value), value, read.isEmpty())
                    .thenApply(found -> Written.of(found == expected ? Outcome.DONE : Outcome.OTHER_VALUE));
        });
    }

    private static CompletableFuture<Written> completed(Outcome outcome) {
        return CompletableFuture.completedFuture(Written.of(outcome));
    }

    /** The value of {@code key}; empty if the key does not exist. */
    public CompletableFuture<Optional<Bytes>> get(String key) {
        return pair(key).thenApply(pair -> pair.map(Pair::value));
    }

    @Override
    public CompletableFuture<Optional<Pair>> pair(String key) {
        return read(Queries.get(key)).thenApply(result -> Queries.pair(key, result));
    }

    @Override
    public CompletableFuture<List<Pair>> page(String prefix, String after, int limit) {
        return read(Queries.page(prefix, after, limit)).thenApplyAsync(Queries::pairs);
    }

    @Override
    public PairList list() {
        return new PairList(query -> async(read(query)), query -> async(node.query(query, Consistency.LOCAL)));
    }

    /**
     * Moves the caller's continuation off the node's thread, which could not apply commands while the caller processes
     * many pairs.
     */
    private static CompletableFuture<Bytes> async(CompletableFuture<Bytes> answer) {
        return answer.thenApplyAsync(Function.identity());
    }

    private CompletableFuture<Bytes> write(Bytes command) {
        return writes.propose(command, writeLimit).thenApply(result -> {
            Commands.refusal(result).ifPresent(reason -> {
                throw new InvalidRequestException(reason);
            });
            return result;
        });
    }

    /**
     * Reads pairs. Expiry uses the timestamps of log entries, which advance only with writes. If a pair in the result
     * has expired by this node's clock, proposes {@link Commands#now} and reads again.
     */
    private CompletableFuture<Bytes> read(Bytes query) {
        return readOnce(query)
                .thenCompose(result -> Queries.isOverdue(result, System.currentTimeMillis() / 1000)
                        ? now().handle((done, failure) -> query).thenCompose(this::readOnce)
                        : CompletableFuture.completedFuture(result));
    }

    private CompletableFuture<Bytes> readOnce(Bytes query) {
        return Attempts.read(() -> node.query(query), readLimit);
    }

    private synchronized CompletableFuture<Bytes> now() {
        if (now == null || now.isDone()) {
            now = writes.propose(Commands.now(), readLimit);
        }
        return now;
    }
}
