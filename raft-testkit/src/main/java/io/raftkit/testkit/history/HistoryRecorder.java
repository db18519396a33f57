package io.raftkit.testkit.history;

import io.raftkit.error.RaftException;
import io.raftkit.phrases.Causes;
import io.raftkit.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests of real clients and their results. Thread-safe.
 *
 * <pre>{@code
 * HistoryRecorder recorder = new HistoryRecorder();
 * recorder.command("c1", Call.write(3).on("x"), () -> node.propose(set("x", 3)), answer -> null).join();
 * recorder.query("c2", Call.read().on("x"), () -> node.query(get("x")), answer -> decode(answer)).join();
 * Checker.linearizable(Models.register()).check(recorder.history()).requireLinearizable();
 * }</pre>
 *
 * <p>A failed command had no effect if {@link RaftException#retry} is {@code SAFE}; after any other failure its outcome
 * is unknown. A failed query never had an effect. So retry a command within one recorded operation only if each earlier
 * attempt failed with {@code SAFE}.
 */
public final class HistoryRecorder {
    private final AtomicLong numbers = new AtomicLong();
    private final LongSupplier clock;
    private final Queue<Pending> begun = new ConcurrentLinkedQueue<>();

    /** Creates a recorder that numbers events instead of timing them. */
    public HistoryRecorder() {
        this(new AtomicLong()::incrementAndGet);
    }

    /**
     * Creates a recorder with real times, which can be compared with log lines.
     *
     * @param clock must never go back, also between threads, as {@code System::nanoTime}
     */
    public HistoryRecorder(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Records an operation that may change the state.
     *
     * @param request sends the request; called immediately
     * @param output converts the result to a value that the model compares
     * @return the future of the request, which completes after the outcome was recorded
     */
    public <T> CompletableFuture<T> command(
            String client,
            Call call,
            Supplier<CompletableFuture<T>> request,
            Function<? super T, ? extends @Nullable Object> output) {
        return recorded(new Pending(client, call, false), request, output);
    }

    /** Records an operation that changes nothing; otherwise like {@link #command}. */
    public <T> CompletableFuture<T> query(
            String client,
            Call call,
            Supplier<CompletableFuture<T>> request,
            Function<? super T, ? extends @Nullable Object> output) {
        return recorded(new Pending(client, call, true), request, output);
    }

    /** Records an invocation, for clients without futures. The caller reports the outcome. */
    public Pending invoke(String client, Call call) {
        return new Pending(client, call, false);
    }

    /**
     * All operations so far. Pending ones have an unknown outcome. If a completed operation has seen the effect of
     * another operation, the history includes both.
     */
    public History history() {
        Map<Long, Operation> ended = new HashMap<>();
        for (Pending each : begun) {
            Operation operation = each.end.get();
            if (operation != null) {
                ended.put(each.number, operation);
            }
        }
        List<Operation> operations = new ArrayList<>();
        for (Pending each : begun) {
            Operation operation = ended.get(each.number);
            operations.add(operation != null ? operation : each.ended(Outcome.UNKNOWN, null));
        }
        return History.of(operations);
    }

    private static <T> CompletableFuture<T> recorded(
            Pending pending,
            Supplier<CompletableFuture<T>> request,
            Function<? super T, ? extends @Nullable Object> output) {
        CompletableFuture<T> future;
        try {
            future = request.get();
        } catch (RuntimeException | Error thrown) {
            pending.failed(thrown);
            throw thrown;
        }
        return future.whenComplete((answer, failure) -> {
            if (failure == null) {
                pending.ok(output.apply(answer));
            } else {
                pending.failed(failure);
            }
        });
    }

    /** A pending operation. The first call of {@code ok}, {@code failed} or {@code unknown} completes it. */
    public final class Pending {
        private final long number = numbers.incrementAndGet();
        private final String client;
        private final Call call;
        private final boolean query;
        private final long invoked;
        private final AtomicReference<@Nullable Operation> end = new AtomicReference<>();

        private Pending(String client, Call call, boolean query) {
            this.client = client;
            this.call = call;
            this.query = query;
            this.invoked = clock.getAsLong();
            begun.add(this);
        }

        /** Records that the operation succeeded with this output. */
        public void ok(@Nullable Object output) {
            end.compareAndSet(null, ended(Outcome.OK, output));
        }

        /** Records that the operation certainly had no effect. */
        public void failed() {
            end.compareAndSet(null, ended(Outcome.FAILED, null));
        }

        /** Records that the operation may have had an effect, or may still have one. */
        public void unknown() {
            end.compareAndSet(null, ended(Outcome.UNKNOWN, null));
        }

        private void failed(Throwable failure) {
            Throwable cause = Causes.of(failure);
            boolean isSafe = cause instanceof RaftException raft && raft.retry() == RaftException.Retry.SAFE;
            if (query || isSafe) {
                failed();
            } else {
                unknown();
            }
        }

        private Operation ended(Outcome outcome, @Nullable Object output) {
            long returned = outcome == Outcome.UNKNOWN ? Operation.NEVER : clock.getAsLong();
            return new Operation(number, client, call, outcome, output, invoked, returned);
        }
    }
}
