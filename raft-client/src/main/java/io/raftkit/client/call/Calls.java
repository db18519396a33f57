package io.raftkit.client.call;

import io.raftkit.Consistency;
import io.raftkit.client.protocol.FairShare;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.TransportException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Durations;
import io.raftkit.spi.RequestFuture;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reserves memory for a client's {@link Call}s to one group, completes their futures, and records the highest log index
 * in any answer.
 */
@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
public final class Calls {
    /**
     * How long after a deadline the fallback sweep waits, so that the event loop can fail the call with a more precise
     * reason.
     */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final Servers servers;
    private final ClientLink link;
    private final BooleanSupplier isOwnThread;
    private final AtomicLong pendingBytes = new AtomicLong();

    /** The futures that must fail at their deadline even if a callback blocks. */
    private final Map<CompletableFuture<?>, Call> limited = new ConcurrentHashMap<>();

    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();

    /** True while a failure is being delivered whose cause is that no host has the group. */
    private volatile boolean wasGroupUnknown;

    Calls(Servers servers) {
        this.servers = servers;
        this.isOwnThread = servers::isOwnThread;
        this.link = new ClientLink(this);
    }

    /** The {@link ClientLink} through which all of this client's sessions with the group send their requests. */
    public ClientLink link() {
        return link;
    }

    public Servers servers() {
        return servers;
    }

    /** See {@code RaftAccess.read}. */
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return AnyServerCall.ask(this, new Frame(Kind.READ, 0, 0, consistency.toString(), query), Frame::applied);
    }

    public <T> CompletableFuture<T> newAnswer() {
        return new RequestFuture<>(isOwnThread);
    }

    /**
     * Creates the future of an administrative change. As on a node, {@code cancel} returns false, because the change
     * may still happen.
     */
    public <T> CompletableFuture<T> newChange() {
        return new RequestFuture<>(isOwnThread) {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                completeExceptionally(new OutcomeUnknownException("the change was cancelled, but may take effect"));
                return false;
            }
        };
    }

    /**
     * Wraps a multi-step operation in a {@link #newChange} future. A plain dependent stage would report a successful
     * cancel although the change may still happen.
     */
    public <T> CompletableFuture<T> asChange(CompletableFuture<T> steps) {
        CompletableFuture<T> answer = newChange();
        var _ = steps.handle((result, failure) ->
                failure == null ? answer.complete(result) : answer.completeExceptionally(Causes.of(failure)));
        return answer;
    }

    /** The deadline of a request that begins now. */
    public long deadline() {
        return servers.nanoTime() + servers.options().requestTimeout().toNanos();
    }

    /** Reserves memory until {@link #release}, and returns null; or returns the reason why the call cannot be sent. */
    @Nullable
    RaftException admit(Call call) {
        long limit = servers.options().maxPendingBytes();
        if (servers.isClosed()) {
            return servers.stopped();
        }
        long own = pendingBytes.addAndGet(call.bytes());
        long all = servers.client().pendingBytes().addAndGet(call.bytes());
        if (all > limit) {
            release(call);
            return new OverloadedException("pending requests reached maxPendingBytes (" + limit + ")");
        } else if (!FairShare.allows(limit, all, own, call.bytes())
                && servers.client().isShared()) {
            release(call);
            return new OverloadedException("pending requests of the group " + servers.group()
                    + " reached its share of maxPendingBytes (" + limit + ")");
        }
        if (isLimited(call)) {
            limited.put(call.answer(), call);
            sweepLater();
        }
        return null;
    }

    void release(Call call) {
        pendingBytes.addAndGet(-call.bytes());
        servers.client().pendingBytes().addAndGet(-call.bytes());
    }

    private static boolean isLimited(Call call) {
        return !call.isWatch() && call.session() == Call.NO_SESSION;
    }

    private void sweepLater() {
        if (!isSweepScheduled.get() && !isSweepScheduled.getAndSet(true)) {
            servers.scheduleOnTimer(GRACE.dividedBy(2), this::sweep);
        }
    }

    private void sweep() {
        isSweepScheduled.set(false);
        long now = servers.nanoTime();
        limited.forEach((answer, call) -> {
            if (now - call.deadline > GRACE.toNanos() && limited.remove(answer) != null) {
                RaftException failure = call.late(
                        "no answer within " + Durations.text(servers.options().requestTimeout())
                                + ": the client's thread is held up, perhaps by a callback");
                servers.executeApart(() -> answer.completeExceptionally(failure));
            }
        });
        if (!limited.isEmpty()) {
            sweepLater();
        }
    }

    /**
     * Runs {@code completion} through {@link Connections#deliver}, and only then releases the call's reserved memory.
     */
    void answered(Call call, Frame reply, Runnable completion) {
        servers.client().deliver(reply, () -> {
            release(call);
            completion.run();
        });
    }

    /** Fails the call's future through {@link Connections#deliver}, and only then releases its reserved memory. */
    void failed(Call call, RaftException failure) {
        boolean isGroupUnknown = servers.router().isGroupUnknown();
        servers.client().deliver(() -> {
            release(call);
            wasGroupUnknown = isGroupUnknown;
            failNow(call, failure);
            wasGroupUnknown = false;
        });
    }

    /**
     * Whether no host has the group. Sessions ask this while they handle a failure. By then, a later request may have
     * started a new search and reset the router's flag, so {@link #wasGroupUnknown} is checked too.
     */
    boolean isGroupUnknown() {
        return wasGroupUnknown || servers.router().isGroupUnknown();
    }

    /** Delivers the failure of a call that has no memory reserved. */
    void fail(Call call, RaftException failure) {
        servers.client().deliver(() -> failNow(call, failure));
    }

    /** Records the index of a reply, and completes {@code answer} with its result. */
    <T> void complete(Call call, CompletableFuture<T> answer, Function<Frame, T> result, Frame reply) {
        saw(reply.value());
        if (isLimited(call)) {
            limited.remove(answer);
        }
        try {
            answer.complete(result.apply(reply));
        } catch (IllegalArgumentException e) {
            answer.completeExceptionally(new TransportException("the answer of the server cannot be read", e));
        }
    }

    /**
     * Fails the call's future. A possible timeout completes on a separate thread, so that its callbacks and those of
     * answers cannot block each other. A permanent refusal completes inline, like any answer.
     */
    private void failNow(Call call, RaftException failure) {
        CompletableFuture<?> answer = call.answer();
        boolean mayBeDeadline = limited.remove(answer) != null && failure.retry() != RaftException.Retry.NEVER;
        if (mayBeDeadline && !answer.isDone() && !servers.isClosed()) {
            servers.executeApart(() -> answer.completeExceptionally(failure));
        } else {
            answer.completeExceptionally(failure);
        }
    }

    void saw(long index) {
        servers.index().saw(index);
    }

    public long lastIndex() {
        return servers.index().get();
    }
}
