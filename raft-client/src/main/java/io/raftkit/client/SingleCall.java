package io.raftkit.client;

import io.raftkit.error.RaftException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A request that is sent once, to one server. Retries are up to the caller. */
class SingleCall<T> extends Call {
    private final Calls calls;
    private final ServerConnection server;
    private final Function<Frame, T> result;
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    SingleCall(Calls calls, Frame request, ServerConnection server, Function<Frame, T> result) {
        super(request, calls.deadline());
        this.calls = calls;
        this.server = server;
        this.result = result;
    }

    final CompletableFuture<T> send() {
        RaftException refusal = calls.admit(this);
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        server.add(this);
        return answer;
    }

    @Override
    final void answered(Frame reply) {
        calls.servers().release(this);
        calls.complete(answer, result, reply);
    }

    @Override
    final void failed(RaftException failure) {
        calls.servers().release(this);
        calls.servers().failed(server, failure);
        answer.completeExceptionally(failure);
    }
}
