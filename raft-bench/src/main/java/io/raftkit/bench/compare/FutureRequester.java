package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.Completion;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Requests that are futures. */
record FutureRequester(
        Function<byte[], CompletableFuture<?>> writes, LongFunction<CompletableFuture<?>> reads, Runnable onClose)
        implements Requester {
    @Override
    public void submit(byte[] command, Completion completion) {
        var _ = writes.apply(command).whenComplete((result, failure) -> completion.done(failure));
    }

    @Override
    public void read(long key, Completion completion) {
        var _ = reads.apply(key).whenComplete((result, failure) -> completion.done(failure));
    }

    @Override
    public void close() {
        onClose.run();
    }
}
