package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.spi.SessionLink;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the outcome of a command that was undecided at its deadline. Its handle holds the id of its cluster (16
 * bytes) and the requests of all commands from the first undecided one up to it, each prefixed with its length, because
 * a session applies them in their order.
 */
public final class OutcomeQuery {
    private static final Duration DELAY = Duration.ofMillis(100);
    private static final int CLUSTER_BYTES = 2 * Long.BYTES;

    private final SessionLink link;
    private final ClusterId cluster;
    private final List<Bytes> requests;
    private final Duration maxWait;
    private final CompletableFuture<Bytes> answer = new CompletableFuture<>();

    /**
     * The number of requests that are decided, also by the end of their session. They are not sent again: if the
     * servers accept only some of the requests, these could otherwise crowd out the rest forever.
     */
    private final AtomicInteger decided = new AtomicInteger();

    /**
     * The positions of commands that a node has refused. A Skip request replaces each: it returns the result if another
     * node has accepted the command before, and lets the later commands proceed.
     */
    private final Set<Integer> refused = ConcurrentHashMap.newKeySet();

    /**
     * Creates a query that begins with {@link #ask}.
     *
     * @throws IllegalArgumentException if {@code handle} is not a valid handle
     */
    public OutcomeQuery(SessionLink link, Bytes handle, Duration maxWait) {
        this.link = link;
        this.requests = decode(handle);
        this.cluster = new ClusterId(new UUID(handle.longAt(0), handle.longAt(Long.BYTES)));
        this.maxWait = maxWait;
    }

    /** The failure of a command at its deadline. */
    static UndecidedException exception(Duration maxWait, ClusterId cluster, Supplier<List<SessionRequest>> requests) {
        return new UndecidedException(
                message("after " + maxWait),
                () -> encode(
                        cluster,
                        requests.get().stream().map(SessionRequest::encode).toList()));
    }

    private static String message(String when) {
        return "the outcome is not known " + when + ": ask for it with the handle of this exception";
    }

    private static Bytes encode(ClusterId cluster, List<Bytes> encoded) {
        ByteBuffer handle = ByteBuffer.allocate(CLUSTER_BYTES
                + encoded.stream()
                        .mapToInt(each -> Integer.BYTES + each.length())
                        .sum());
        handle.putLong(cluster.value().getMostSignificantBits())
                .putLong(cluster.value().getLeastSignificantBits());
        encoded.forEach(each -> each.writeTo(handle.putInt(each.length())));
        return Bytes.wrap(handle.array());
    }

    private static List<Bytes> decode(Bytes handle) {
        List<Bytes> requests = new ArrayList<>();
        try {
            for (int at = CLUSTER_BYTES; at < handle.length(); ) {
                int length = handle.intAt(at);
                Bytes request = handle.slice(at + Integer.BYTES, length);
                SessionRequest decoded = SessionRequest.decode(request);
                if (!(decoded instanceof SessionRequest.Apply || decoded instanceof SessionRequest.Skip)) {
                    throw new IllegalArgumentException("not the handle of an undecided command");
                }
                requests.add(request);
                at += Integer.BYTES + length;
            }
        } catch (IndexOutOfBoundsException | BufferUnderflowException e) {
            throw new IllegalArgumentException("not the handle of an undecided command", e);
        }
        if (requests.isEmpty()) {
            throw new IllegalArgumentException("not the handle of an undecided command: it is empty");
        }
        return requests;
    }

    /** Sends the requests of the handle until the outcome is known, or {@code maxWait} has passed. */
    public CompletableFuture<Bytes> ask() {
        Runnable stop = () -> fail("because the node or client has stopped");
        link.onClose(stop);
        var unused = answer.whenComplete((result, failure) -> link.forget(stop));
        send();
        link.schedule(maxWait, () -> fail("after " + maxWait));
        return answer;
    }

    /** The next handle is shorter, so that the next attempt continues from here. */
    private void fail(String when) {
        List<Bytes> undecided = requests.subList(decided.get(), requests.size());
        answer.completeExceptionally(new UndecidedException(message(when), () -> encode(cluster, undecided)));
    }

    private void send() {
        for (int i = decided.get(); i < requests.size() - 1; i++) {
            int upTo = i + 1;
            var unused = send(i).whenComplete((applied, failure) -> earlierAnswered(upTo, applied, failure));
        }
        var unused = send(requests.size() - 1).whenComplete(this::answered);
    }

    private CompletableFuture<Applied> send(int position) {
        Bytes request = requests.get(position);
        if (refused.contains(position) && SessionRequest.decode(request) instanceof SessionRequest.Apply apply) {
            request = new SessionRequest.Skip(apply.session(), apply.sequence(), apply.answered()).encode();
        }
        CompletableFuture<Applied> sent = link.applyRequest(request, cluster);
        var unused = sent.whenComplete((applied, failure) -> {
            if (failure instanceof InvalidRequestException) {
                refused.add(position);
            }
        });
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

    private void answered(@Nullable Applied applied, @Nullable Throwable failure) {
        if (applied == null) {
            ClusterId reached = link.cluster();
            if (failure instanceof ResultTooLongException) {
                answer.completeExceptionally(failure);
            } else if (!reached.equals(cluster) && !reached.equals(ClusterId.NONE)) {
                answer.completeExceptionally(new OutcomeUnknownException("the command was sent to the cluster "
                        + cluster
                        + ", and this is " + reached + ": ask there. If that cluster has ended in a recovery, it"
                        + " cannot be found out whether the command was applied"));
            } else {
                askAgain();
            }
            return;
        }
        SessionResponse response = SessionResponse.decode(applied.result());
        switch (response.status()) {
            case DONE -> answer.complete(response.result());
            case ANSWERED -> answer.completeExceptionally(noLongerKept(applied.index()));
            case SKIPPED ->
                answer.completeExceptionally(new InvalidRequestException(
                        "the command was not applied, and will not be: a node has refused it"));
            case EXPIRED ->
                answer.completeExceptionally(new SessionExpiredException(
                        "the session has expired: the command may have been applied before, but will not be later"));
            default -> askAgain();
        }
    }

    /** The cluster no longer knows whether it has applied or skipped the command, but skips only refused ones. */
    private RaftException noLongerKept(long index) {
        int last = requests.size() - 1;
        return refused.contains(last) || SessionRequest.decode(requests.get(last)) instanceof SessionRequest.Skip
                ? new OutcomeUnknownException("the command is decided, but its answer is no longer kept. A node has"
                        + " refused it, so it was applied only if another node had accepted it before")
                : new ResultTooLongException("the command was applied, but its answer is no longer kept", index);
    }

    private void askAgain() {
        if (!answer.isDone()) {
            link.scheduleRetry(DELAY, this::send);
        }
    }
}
