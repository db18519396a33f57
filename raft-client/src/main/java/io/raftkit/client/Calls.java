package io.raftkit.client;

import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.TransportException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the calls of one client share: the servers, the admission of a call, and the highest index in any answer. */
final class Calls {
    private final Servers servers;

    /** Written on the event loop. */
    private volatile long lastIndex;

    Calls(Servers servers) {
        this.servers = servers;
    }

    Servers servers() {
        return servers;
    }

    /** The deadline of a request that begins now. */
    long deadline() {
        return servers.nanoTime() + servers.options().requestTimeout().toNanos();
    }

    /** Reserves memory for the call, and returns null; or returns the reason why the call cannot be sent. */
    @Nullable
    RaftException admit(Call call) {
        if (servers.isClosed()) {
            return Servers.stopped();
        } else if (!servers.reserve(call)) {
            long limit = servers.options().maxPendingBytes();
            return new OverloadedException("pending requests reached maxPendingBytes (" + limit + ")");
        }
        return null;
    }

    /** Records the index of a reply, and completes {@code answer} with its result. */
    <T> void complete(CompletableFuture<T> answer, Function<Frame, T> result, Frame reply) {
        saw(reply.value());
        try {
            answer.complete(result.apply(reply));
        } catch (IllegalArgumentException e) {
            answer.completeExceptionally(new TransportException("the answer of the server cannot be read", e));
        }
    }

    void saw(long index) {
        if (index > lastIndex) {
            lastIndex = index;
        }
    }

    long lastIndex() {
        return lastIndex;
    }
}
