package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UndecidedException;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.phrases.Durations;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the outcome of a command by sending the requests of its {@link Handle}. Sending them once is a <i>round</i>.
 * While a round is unanswered, the query sends only short keep-alive requests (probes). If a probe is answered first,
 * the round was lost or the link has moved to another server, and only then is the round repeated. So a slow link does
 * not carry the commands twice.
 */
public final class OutcomeQuery {
    private static final Duration DELAY = Duration.ofMillis(100);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

    /** The maximum number of unanswered keep-alive requests. */
    private static final int MAX_PROBES = 32;

    private final SessionLink link;
    private final Handle handle;
    private final Duration maxWait;
    private final CompletableFuture<Bytes> answer;
    private final AtomicInteger round = new AtomicInteger();
    private final AtomicInteger probes = new AtomicInteger();

    /** Requests without an answer, which are cancelled at the end. Ordered, so that simulations are deterministic. */
    private final Map<Long, CompletableFuture<Applied>> open = new ConcurrentSkipListMap<>();

    private final AtomicLong sentCount = new AtomicLong();

    /**
     * How many of the handle's requests, from the first on, have a final answer, which may be that the session has
     * expired. They are not sent again: if the servers accept only some of the requests in each round, these could
     * otherwise crowd out the rest forever.
     */
    private final AtomicInteger decided = new AtomicInteger();

    /**
     * The positions in the handle's requests of commands that a node has refused. A Skip request replaces each: it
     * returns the result if another node has accepted the command before, and lets the later commands proceed.
     */
    private final Set<Integer> refused = ConcurrentHashMap.newKeySet();

    private volatile String refusal = "it was refused or withdrawn";

    /**
     * Why the latest round (one sending of the handle's requests) failed. Becomes part of the exception's message if
     * the query ends without an outcome.
     */
    private volatile String lastFailure = "";

    /**
     * Creates a query that begins with {@link #ask}.
     *
     * @throws IllegalArgumentException if {@code handle} is not a valid handle
     */
    public OutcomeQuery(SessionLink link, Bytes handle, Duration maxWait) {
        this.link = link;
        this.handle = Handle.decode(handle);
        this.maxWait = maxWait;
        this.answer = new RequestFuture<>(link::isOwnThread) {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                fail("at cancel(), which cannot withdraw the command");
                return false;
            }
        };
    }

    /** The failure of a command whose caller no longer waits. */
    static UndecidedException exception(String when, Supplier<Handle> handle) {
        return new UndecidedException(
                "the outcome is not known " + when + ": ask for it with the handle of this exception",
                () -> handle.get().encode());
    }

    /**
     * The command's state machine prefix, which determines the format of its result; null if it has none.
     *
     * @param assumed is returned if the handle no longer has the command, because a node has refused it
     */
    public @Nullable MachinePrefix machine(@Nullable MachinePrefix assumed) {
        SessionRequest last = handle.requests().getLast();
        return last instanceof SessionRequest.Apply apply ? MachinePrefix.allIn(apply.command()) : assumed;
    }

    /** Sends the requests of the handle until the outcome is known, or {@code maxWait} has passed. */
    public CompletableFuture<Bytes> ask() {
        Runnable stop = () -> fail("because the node or client has stopped");
        link.onClose(stop);
        var _ = answer.whenComplete((result, failure) -> {
            link.forget(stop);
            open.values().forEach(request -> request.cancel(false));
        });
        sendAfter(0);
        watch(link.nanoTime(), 1);
        return answer;
    }

    /**
     * Sends keep-alive requests while the handle's requests are unanswered, and enforces {@code maxWait}, by a chain of
     * short timers. One long timer would keep the handle in memory.
     */
    private void watch(long begunAt, int seenRound) {
        Duration left = maxWait.minusNanos(link.nanoTime() - begunAt);
        if (left.compareTo(PROBE_INTERVAL) <= 0) {
            link.schedule(
                    left.isNegative() ? Duration.ZERO : left,
                    () -> link.executeApart(() -> fail("after " + Durations.text(maxWait))));
            return;
        }
        link.schedule(PROBE_INTERVAL, () -> {
            if (!answer.isDone()) {
                int present = round.get();
                if (present == seenRound && probes.get() < MAX_PROBES) {
                    probe(present);
                }
                watch(begunAt, present);
            }
        });
    }

    private void probe(int unanswered) {
        probes.incrementAndGet();
        var _ = send(new SessionRequest.KeepAlive(handle.session(), 0)).whenComplete((applied, failure) -> {
            probes.decrementAndGet();
            if (failure == null) {
                askAgain(unanswered);
            }
        });
    }

    /** Fails with a handle that omits the requests decided so far, so that the next query continues from there. */
    private void fail(String when) {
        List<SessionRequest> all = handle.requests();
        Handle undecided = new Handle(handle.cluster(), all.subList(decided.get(), all.size()));
        answer.completeExceptionally(exception(when + lastFailure, () -> undecided));
    }

    private void askAgain(int after) {
        if (!answer.isDone()) {
            link.scheduleRetry(DELAY, () -> sendAfter(after));
        }
    }

    /**
     * Sends the handle's requests that lack a final answer, as round {@code lastRound + 1}, unless another call has
     * already started that round.
     */
    private void sendAfter(int lastRound) {
        if (answer.isDone() || !round.compareAndSet(lastRound, lastRound + 1)) {
            return;
        }
        int last = handle.requests().size() - 1;
        for (int i = decided.get(); i < last; i++) {
            int upTo = i + 1;
            var _ = send(i).whenComplete((applied, failure) -> earlierAnswered(upTo, applied, failure));
        }
        var _ = send(last).whenComplete((applied, failure) -> {
            if (applied == null) {
                failed(lastRound + 1, failure);
            } else {
                answered(lastRound + 1, SessionResponse.decode(applied.result()));
            }
        });
    }

    private CompletableFuture<Applied> send(int position) {
        SessionRequest request = handle.requests().get(position);
        CompletableFuture<Applied> sent = send(
                refused.contains(position) && request instanceof SessionRequest.Apply apply
                        ? apply.skipped()
                        : request);
        var _ = sent.whenComplete((applied, failure) -> {
            boolean isNewlyRefused = failure instanceof InvalidRequestException && refused.add(position);
            if (isNewlyRefused && position == handle.requests().size() - 1) {
                refusal = String.valueOf(failure.getMessage());
            }
        });
        return sent;
    }

    private CompletableFuture<Applied> send(SessionRequest request) {
        CompletableFuture<Applied> sent = link.applyRequest(request.encode(), handle.cluster());
        long number = sentCount.incrementAndGet();
        open.put(number, sent);
        var _ = sent.whenComplete((applied, failure) -> open.remove(number));
        if (answer.isDone()) {
            sent.cancel(false);
        }
        return sent;
    }

    private void earlierAnswered(int upTo, @Nullable Applied applied, @Nullable Throwable failure) {
        if (failure instanceof ResultTooLongException || (applied != null && isDecided(applied))) {
            decided.accumulateAndGet(upTo, Math::max);
        }
    }

    private static boolean isDecided(Applied applied) {
        return switch (SessionResponse.decode(applied.result()).status()) {
            case DONE, ANSWERED, SKIPPED, EXPIRED -> true;
            default -> false;
        };
    }

    private void failed(int ofRound, @Nullable Throwable failure) {
        ClusterId reached = link.cluster();
        if (failure instanceof ResultTooLongException) {
            answer.completeExceptionally(failure);
        } else if (failure instanceof InvalidRequestException && link.isReadOnly()) {
            answer.completeExceptionally(new OutcomeUnknownException(
                    "asking for the outcome may apply the command, but this client may only read:"
                            + " ask with a token that permits writes"));
        } else if (!reached.equals(handle.cluster()) && !reached.equals(ClusterId.NONE)) {
            link.executeApart(() -> answer.completeExceptionally(new OutcomeUnknownException(
                    "the command was sent to the cluster " + handle.cluster() + ", but this is cluster " + reached
                            + ": ask the original cluster. If a recovery has replaced that cluster, there is no way"
                            + " to find out whether the command was applied")));
        } else {
            lastFailure = failure == null ? "" : " (" + failure.getMessage() + ")";
            askAgain(ofRound);
        }
    }

    private void answered(int ofRound, SessionResponse response) {
        lastFailure = "";
        switch (response.status()) {
            case DONE -> answer.complete(response.result());
            case ANSWERED -> answer.completeExceptionally(response.noLongerKept());
            case SKIPPED ->
                answer.completeExceptionally(
                        new InvalidRequestException("the command was not applied, and will not be: " + refusal));
            case EXPIRED ->
                answer.completeExceptionally(new SessionExpiredException(
                        "the session has expired: the command may have been applied before, but will not be later"));
            default -> askAgain(ofRound);
        }
    }
}
