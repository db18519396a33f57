package io.raftkit.client.call;

import io.raftkit.client.protocol.Frame;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A request that any server can answer. It is retried until {@code requestTimeout} has passed. */
public final class AnyServerCall<T> extends RetriedCall {
    private final Function<Frame, T> result;
    private final CompletableFuture<T> answer;

    private AnyServerCall(
            Calls calls,
            Frame request,
            long deadline,
            int attempt,
            Function<Frame, T> result,
            CompletableFuture<T> answer) {
        super(calls, request, deadline, attempt, null);
        this.result = result;
        this.answer = answer;
    }

    /** Asks any server, or the leader if the client knows it. */
    public static <T> CompletableFuture<T> ask(Calls calls, Frame request, Function<Frame, T> result) {
        CompletableFuture<T> answer = request.kind().hasEffect() ? calls.newChange() : calls.newAnswer();
        new AnyServerCall<>(calls, request, calls.deadline(), 1, result, answer).send();
        return answer;
    }

    @Override
    RetriedCall again() {
        return new AnyServerCall<>(calls, request, deadline, attempt + 1, result, answer);
    }

    @Override
    void succeed(Frame reply) {
        calls.complete(this, answer, result, reply);
    }

    @Override
    CompletableFuture<?> answer() {
        return answer;
    }
}
