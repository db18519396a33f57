package io.raftkit.bench.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Sends the requests of a {@link LoadGenerator} to one leader. */
@FunctionalInterface
public interface Client {
    /**
     * Sends one request.
     *
     * @param number of requests that this generator has sent before
     */
    void send(long number, Completion completion);

    /** A client whose requests are futures. */
    static Client of(LongFunction<? extends CompletableFuture<?>> request) {
        return (number, completion) -> {
            var _ = request.apply(number).whenComplete((result, failure) -> completion.done(failure));
        };
    }
}
