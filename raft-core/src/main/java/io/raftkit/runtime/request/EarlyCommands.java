package io.raftkit.runtime.request;

import io.raftkit.error.NotLeaderException;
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
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Delays commands while the node's application version is about to become active, so that a program may rely on that
 * version from its first command on. {@code ActivationWait} decides when. From any thread.
 */
@NodeScope
public final class EarlyCommands {
    private static final int OVERHEAD_BYTES = 128;

    private record Delayed<T>(Supplier<CompletableFuture<T>> request, CompletableFuture<T> answer) {
        /** Proposes the command. The returned task forwards the result, and may run the client's callbacks. */
        Runnable send() {
            try {
                CompletableFuture<T> sent = request.get();
                return () -> {
                    var _ = sent.handle((result, failure) ->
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
    private boolean isAlone;

    /** Incremented whenever the queue is emptied, so that an outdated timeout does nothing. */
    private long round;

    @Inject
    EarlyCommands(NodeSettings settings, NodeLoops loops, Lifecycle lifecycle) {
        this.settings = settings;
        this.loops = loops;
        this.lifecycle = lifecycle;
    }

    /** Starts to delay commands, on a node that is the only member of its cluster. */
    public synchronized void delay() {
        isAlone = true;
        isDelaying = true;
    }

    /**
     * Starts to delay commands, in a cluster with several members. Session requests without a command, such as
     * renewals, are not delayed, because the leader might otherwise expire the sessions.
     */
    public synchronized void delayInCluster() {
        isAlone = false;
        isDelaying = true;
    }

    /** Runs the request that checks and proposes a payload: now, or after at most {@code requestTimeout}. */
    <T> CompletableFuture<T> submit(Bytes payload, boolean hasCommand, Supplier<CompletableFuture<T>> request) {
        if (isDelaying) {
            synchronized (this) {
                if (isDelaying && (hasCommand || isAlone)) {
                    return add(payload, request);
                }
            }
        }
        return request.get();
    }

    private <T> CompletableFuture<T> add(Bytes command, Supplier<CompletableFuture<T>> request) {
        long total = bytes + command.length() + OVERHEAD_BYTES;
        if (delayed.isEmpty()) {
            long begun = round;
            // Not on the apply loop, which a restore may block for longer.
            loops.bulk().schedule(settings.config().requestTimeout().toNanos(), () -> expire(begun));
        } else if (total > settings.config().maxPendingBytes()) {
            throw new OverloadedException(
                    settings + " is activating its version, and the commands that wait have reached maxPendingBytes");
        }
        bytes = total;
        CompletableFuture<T> answer = new RequestFuture<>(loops.isOwnThread());
        delayed.add(new Delayed<>(request, answer));
        return answer;
    }

    /**
     * Ends the wait after {@code requestTimeout}. A cluster's only member proposes the commands. With several members
     * they are refused, because a command that is logged before the activation could stop all members.
     */
    private void expire(long begun) {
        List<Runnable> answers;
        synchronized (this) {
            if (begun != round) {
                return;
            }
            answers = isAlone ? sendAll() : drain(each -> each.fail(notActive()));
        }
        answers.forEach(Runnable::run);
    }

    private NotLeaderException notActive() {
        return new NotLeaderException(
                settings + " has no leader or is catching up, and cannot tell whether application version "
                        + settings.levels().application() + " is active: try again, or ask another node",
                null);
    }

    /** Ends the delay, and proposes the commands in their order. They fail if the node has stopped. */
    public void release() {
        sendAll().forEach(Runnable::run);
    }

    private synchronized List<Runnable> sendAll() {
        List<Runnable> answers = drain(each -> lifecycle.isRunning() ? each.send() : each.fail(lifecycle.stopped()));
        isDelaying = false;
        return answers;
    }

    private List<Runnable> drain(Function<Delayed<?>, Runnable> decide) {
        List<Runnable> answers = delayed.stream()
                .filter(each -> !each.answer().isDone())
                .map(decide)
                .toList();
        delayed.clear();
        bytes = 0;
        round++;
        return answers;
    }
}
