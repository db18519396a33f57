package io.raftkit.runtime.request;

import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.RequestFuture;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Delays the commands of a lone node that has started with a new version, until that is in force. It depends on no other
 * member, so a program may rely on it from its first command on. From any thread.
 */
@NodeScope
public final class EarlyCommands {
    private static final int OVERHEAD_BYTES = 128;

    private record Delayed<T>(Supplier<CompletableFuture<T>> request, CompletableFuture<T> answer) {
        /** Returns the task that passes the result on, which may run the client's callbacks. */
        Runnable send() {
            try {
                CompletableFuture<T> sent = request.get();
                return () -> {
                    var unused = sent.handle((result, failure) ->
                            failure == null ? answer.complete(result) : answer.completeExceptionally(failure));
                };
            } catch (RuntimeException e) {
                return () -> answer.completeExceptionally(e);
            }
        }

        Runnable fail(RaftException reason) {
            return () -> answer.completeExceptionally(reason);
        }
    }

    private final NodeSettings settings;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;
    private volatile boolean isDelaying;

    // Guarded by this object.
    private final List<Delayed<?>> delayed = new ArrayList<>();
    private long bytes;

    @Inject
    EarlyCommands(NodeSettings settings, NodeLoops loops, Lifecycle lifecycle) {
        this.settings = settings;
        this.loops = loops;
        this.lifecycle = lifecycle;
    }

    /** Called before the node takes requests. */
    public void delay() {
        isDelaying = true;
    }

    /** Runs the request that checks and proposes a command: now, or after at most {@code requestTimeout}. */
    <T> CompletableFuture<T> submit(Bytes command, Supplier<CompletableFuture<T>> request) {
        if (isDelaying) {
            synchronized (this) {
                if (isDelaying) {
                    return add(command, request);
                }
            }
        }
        return request.get();
    }

    private <T> CompletableFuture<T> add(Bytes command, Supplier<CompletableFuture<T>> request) {
        long total = bytes + command.length() + OVERHEAD_BYTES;
        if (delayed.isEmpty()) {
            // Not on the apply loop, which a restore may block for longer.
            loops.bulk().schedule(settings.config().requestTimeout().toNanos(), this::release);
        } else if (total > settings.config().maxPendingBytes()) {
            throw new OverloadedException(
                    settings + " is applying its log, and the commands that wait have reached maxPendingBytes");
        }
        bytes = total;
        CompletableFuture<T> answer = new RequestFuture<>(loops.isOwnThread());
        delayed.add(new Delayed<>(request, answer));
        return answer;
    }

    /** Ends the delay, and proposes the commands in their order. They fail if the node has stopped. */
    public void release() {
        List<Runnable> answers;
        synchronized (this) {
            answers = delayed.stream()
                    .filter(each -> !each.answer().isDone())
                    .map(each -> lifecycle.isRunning() ? each.send() : each.fail(lifecycle.stopped()))
                    .toList();
            delayed.clear();
            isDelaying = false;
        }
        answers.forEach(Runnable::run);
    }
}
