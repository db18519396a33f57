package io.raftkit;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionResponse;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies each command exactly once (diss. 6.3), although it is sent again whenever its outcome is unknown: after a
 * time-out, a change of the leader, or the restart of a server.
 *
 * <pre>{@code
 * Session session = Session.open(node).get();
 * Bytes result = session.propose(command).get();
 * }</pre>
 *
 * <p>The commands of a session are applied in the order in which they were proposed, and many can be pending at a time.
 * The cluster keeps their results until the client has them. A session expires if the leader hears nothing from it for
 * its timeout; while the node runs and reaches the leader, the session renews itself. All methods may be called from
 * any thread.
 *
 * <p>The first session of a cluster changes the format of its log and snapshots, see {@link
 * RaftNodeBuilder#newestFeatures}. A follower's session needs {@code forwardProposals}, which is on by default.
 */
public final class Session implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    /** The number of keep-alive requests per session timeout. */
    private static final int RENEWALS = 3;

    /** Safety margin for clock drift: the client relies on the timeout minus {@code timeout / MARGIN}. */
    private static final int MARGIN = 10;

    private static final int MAX_PENDING = 16_000;
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(10);
    private static final Duration LONGEST_DELAY = Duration.ofMillis(500);

    /** An attempt to send a command, numbered in their order. */
    private record Attempt(long number, Command command, SessionRequest request, ClockReading sentAt) {}

    private final SessionLink link;
    private final long id;
    private final Duration timeout;
    private final @Nullable Address machine;
    private final Runnable stop;
    private final Deadlines deadlines;
    private final RetransmissionTimer retransmission;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // Guarded by this object, which is never locked while a request is sent or the application is called.
    /** The commands from the first undecided one on, without gaps. */
    private final Deque<Command> pending = new ArrayDeque<>();

    /** The pending commands that must be sent now, in order. */
    private final Deque<Command> unsent = new ArrayDeque<>();

    private boolean isSending;
    private long lastAttempt;

    /** Attempts before this one have arrived or are lost, because requests arrive in their order. */
    private long arrived;

    private long pendingBytes;
    private long lastSequence;
    private long lastIndex;
    private boolean isResendScheduled;
    private Duration delay = SHORTEST_DELAY;

    /** The send time of the latest request that the leader has answered. */
    private ClockReading renewed;

    private boolean isRenewalScheduled;
    private @Nullable Supplier<RaftException> end;

    Session(SessionLink link, Duration timeout, @Nullable Address machine, long id, ClockReading openedAt) {
        this.link = link;
        this.id = id;
        this.timeout = timeout;
        this.machine = machine;
        this.renewed = openedAt;
        this.deadlines = new Deadlines(link);
        this.retransmission = new RetransmissionTimer(link::schedule, this::oldest, () -> renewAfter(Duration.ZERO));
        this.stop = () -> end(() -> unknown("the node of this session has stopped"), SessionOpening::stopped);
    }

    private static RaftException unknown(String what) {
        return new OutcomeUnknownException(what + ": the command may or may not be applied");
    }

    /** Opens a session that expires after a minute without a connection to the leader. */
    public static CompletableFuture<Session> open(RaftAccess access) {
        return open(access, DEFAULT_TIMEOUT);
    }

    /**
     * Opens a session.
     *
     * <p>The future fails with {@code InvalidRequestException} if not all members of the cluster understand sessions,
     * and with other {@link RaftException}s if no attempt within {@code requestTimeout} has succeeded. You can always
     * try again.
     *
     * @param timeout the session expires if the leader hears nothing from it for so long; 3 s to 1 hour
     * @throws IllegalStateException if the node was never started
     */
    public static CompletableFuture<Session> open(RaftAccess access, Duration timeout) {
        return new SessionOpening(access, timeout).begin();
    }

    Session begin() {
        link.onClose(stop);
        renewLater();
        return this;
    }

    /**
     * Proposes a command. The future completes with the state machine's result when the command is committed and
     * applied, however long that takes.
     *
     * <p>It fails with {@code SessionExpiredException} if the session expires first: the command may or may not have
     * been applied, but will not be later. It fails with {@code OutcomeUnknownException} if the node stops or the
     * session is closed, and with {@code ResultTooLongException} if the result does not fit into a message. A command
     * fails without effect with {@code OverloadedException} if too many of this session are pending, and with {@code
     * InvalidRequestException} if it is too long for the leader.
     *
     * @throws IllegalArgumentException if the command is longer than {@code maxCommandBytes} less 25 bytes
     */
    public CompletableFuture<Bytes> propose(Bytes command) {
        return answer(submit(command));
    }

    /**
     * Proposes a command like {@link #propose(Bytes)}, and waits no longer than {@code maxWait} for its outcome.
     *
     * <p>If it certainly was not appended within {@code requestTimeout}, for instance because there was no leader, it
     * never will be, and the future fails with the reason of the last attempt. Otherwise it fails with {@link
     * UndecidedException}, and the session keeps sending the command. {@link #ask} for the outcome later: the
     * exception's handle is enough, also in another process.
     */
    public CompletableFuture<Bytes> propose(Bytes command, Duration maxWait) {
        Command submitted = submit(command);
        CompletableFuture<Bytes> answer = answer(submitted).copy();
        Duration timeout = link.requestTimeout();
        if (timeout.compareTo(maxWait) < 0) {
            deadlines.add(timeout, answer, () -> withdraw(submitted).ifPresent(answer::completeExceptionally));
        }
        deadlines.add(
                maxWait,
                answer,
                () -> withdraw(submitted)
                        .or(() -> undecided(submitted, maxWait))
                        .ifPresent(answer::completeExceptionally));
        return answer;
    }

    /** Withdraws the command if no attempt can have had an effect, and returns the reason for its failure. */
    private synchronized Optional<RaftException> withdraw(Command command) {
        if (command.isDecided || command.isInFlight() || command.isUncertain) {
            return Optional.empty();
        }
        if (command.refusal == null) {
            command.refusal =
                    command.harmless == null ? new NotLeaderException("it was not sent", null) : command.harmless;
        }
        return Optional.of(command.refusal);
    }

    private synchronized Optional<RaftException> undecided(Command command, Duration maxWait) {
        return command.isDecided
                ? Optional.empty()
                : Optional.of(OutcomeQuery.exception(maxWait, link.cluster(), () -> handOut(command)));
    }

    /**
     * Asks for the outcome of a command that was undecided at its deadline. If it was never applied, it is applied now,
     * together with the commands before it that were undecided as well; if it was, the future returns its first answer.
     *
     * <p>The future fails with {@link UndecidedException} if the outcome is still unknown after {@code maxWait} or
     * when the node or client stops, with {@code InvalidRequestException} if a leader has refused the command for good,
     * and with {@code SessionExpiredException} if the session has ended, for instance because its process was gone for
     * longer than its timeout: it is unknown then whether the command was applied, but it will not be later. If the
     * session had already received the answer, it is no longer kept, and the future fails with {@code
     * ResultTooLongException}: the command was applied. It fails with {@code OutcomeUnknownException} if {@code access}
     * reaches another cluster than the session did, also after a recovery.
     *
     * @param handle the handle of the {@link UndecidedException}
     * @throws IllegalArgumentException if {@code handle} is not a valid handle
     */
    public static CompletableFuture<Bytes> ask(RaftAccess access, Bytes handle, Duration maxWait) {
        CompletableFuture<Bytes> answer = new OutcomeQuery(access.sessions(), handle, maxWait).ask();
        return access instanceof NamedAccess named ? answer.thenApply(named.address()::result) : answer;
    }

    private CompletableFuture<Bytes> answer(Command submitted) {
        return machine == null ? submitted.answer : submitted.answer.thenApply(machine::result);
    }

    private synchronized List<SessionRequest> handOut(Command command) {
        return command.handOut(id);
    }

    private Command submit(Bytes content) {
        Bytes command = machine == null ? content : machine.on(content);
        link.check(command);
        Command next;
        synchronized (this) {
            if (end != null) {
                return Command.failed(end.get());
            }
            boolean isFull = pendingBytes + command.length() > link.maxPendingBytes() && !pending.isEmpty();
            if (isFull || pending.size() >= MAX_PENDING) {
                return Command.failed(
                        new OverloadedException(pending.size() + " commands of this session are pending"));
            }
            next = new Command(++lastSequence, command, pending.peekLast());
            pending.addLast(next);
            unsent.addLast(next);
            pendingBytes += command.length();
        }
        sendAll();
        retransmission.begin();
        return next;
    }

    private synchronized long oldest() {
        return pending.isEmpty() ? 0 : pending.getFirst().sequence;
    }

    /** The number of this session, which the state machine gets as {@code ApplyContext.session}. */
    public long id() {
        return id;
    }

    /**
     * The time for which the cluster is certain to keep this session, even if it hears nothing more from it; zero if
     * the session may have ended. Counted from the latest request that was answered, by the monotonic or the wall
     * clock, whichever advanced more. It is wrong if both stand still, as on a virtual machine that was paused.
     */
    public Duration remaining() {
        ClockReading now = link.clocks();
        long passed;
        synchronized (this) {
            passed = end == null ? now.nanosSince(renewed) : ClockReading.UNKNOWN;
        }
        long granted = timeout.minus(timeout.dividedBy(MARGIN)).toNanos();
        return Duration.ofNanos(passed < granted ? granted - passed : 0);
    }

    /** Completes when this client learns that the session has expired, when it is closed, or when its node stops. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * The index at which the latest answered command was applied. {@code Consistency.atLeast} with it lets any node
     * answer a query from a state that contains all answered commands of this session.
     */
    public synchronized long lastIndex() {
        return lastIndex;
    }

    /** Sends the commands that wait, one thread at a time, so that they reach the node in their order. */
    private void sendAll() {
        for (Attempt next = beginSending(); next != null; next = takeUnsent()) {
            Attempt sent = next;
            var unused = link.applyRequest(sent.request.encode())
                    .whenComplete((applied, failure) -> answered(sent, applied, failure));
        }
    }

    private synchronized @Nullable Attempt beginSending() {
        return isSending ? null : takeUnsent();
    }

    private synchronized @Nullable Attempt takeUnsent() {
        Command next = unsent.pollFirst();
        isSending = next != null;
        if (next == null) {
            return null;
        }
        next.attempt = ++lastAttempt;
        return new Attempt(next.attempt, next, request(next), link.clocks());
    }

    private SessionRequest request(Command command) {
        return command.request(id, lastSequence - pending.size());
    }

    private void answered(Attempt sent, @Nullable Applied applied, @Nullable Throwable failure) {
        if (applied != null) {
            answered(sent, applied.index(), SessionResponse.decode(applied.result()));
        } else if (failure instanceof ResultTooLongException) {
            decided(sent, 0);
            sent.command.answer.completeExceptionally(failure);
        } else if (link.isRemoved()) {
            end(
                    () -> unknown("the node of this session was removed from the cluster"),
                    () -> new SessionExpiredException("the node of this session was removed from the cluster"));
        } else {
            sendAgain(sent, failure);
        }
    }

    private void answered(Attempt sent, long index, SessionResponse response) {
        Command command = sent.command;
        switch (response.status()) {
            case DONE -> {
                decided(sent, index);
                command.answer.complete(response.result());
            }
            case SKIPPED -> {
                decided(sent, index);
                command.answer.completeExceptionally(refusal(command));
            }
            case EXPIRED -> expired();
            case ANSWERED -> decided(sent, index); // a late copy
            default -> refused(sent);
        }
    }

    private synchronized RaftException refusal(Command command) {
        return command.refusal == null ? unknown("the command was skipped") : command.refusal;
    }

    private synchronized void decided(Attempt sent, long index) {
        sent.command.isDecided = true;
        renewed(sent.sentAt);
        lastIndex = Math.max(lastIndex, index);
        delay = SHORTEST_DELAY;
        while (!pending.isEmpty() && pending.getFirst().isDecided) {
            pendingBytes -= pending.removeFirst().bytes.length();
        }
        if (!pending.isEmpty()) {
            pending.getFirst().previous = null;
        }
    }

    /** The log has the request, but it was not applied, for instance because one before it is missing. */
    private synchronized void refused(Attempt sent) {
        arrived = Math.max(arrived, sent.number);
        sendAgain(sent, null);
    }

    /** A later request was answered, so attempts before {@code next} without an answer are lost. */
    private synchronized void overtaken(long next) {
        arrived = Math.max(arrived, next);
        if (!pending.isEmpty()) {
            resendLater();
        }
    }

    /** All commands that must be sent again are sent together, so that they arrive in their order. */
    private synchronized void sendAgain(Attempt sent, @Nullable Throwable failure) {
        Command command = sent.command;
        if (command.attempt != sent.number) {
            return; // it was sent again meanwhile
        }
        command.attempt = 0;
        if (failure instanceof RaftException e
                && (e.retry() == RaftException.Retry.SAFE || e instanceof InvalidRequestException)) {
            command.harmless = e;
        } else if (failure != null) {
            command.isUncertain = true;
        }
        if (failure instanceof RaftException refused && refused.retry() == RaftException.Retry.NEVER) {
            command.refusal = refused;
        }
        resendLater();
    }

    private void resendLater() {
        if (!isResendScheduled && end == null) {
            isResendScheduled = true;
            link.scheduleRetry(delay, this::resend);
            delay = Duration.ofMillis(Math.min(2 * delay.toMillis(), LONGEST_DELAY.toMillis()));
        }
    }

    private void resend() {
        synchronized (this) {
            isResendScheduled = false;
            unsent.clear();
            for (Command command : pending) {
                if (command.isInFlight() && command.attempt < arrived) {
                    command.attempt = 0;
                    command.isUncertain = true; // its answer may be late
                }
                if (!command.isInFlight() && !command.isDecided) {
                    unsent.addLast(command);
                }
            }
        }
        sendAll();
    }

    private void renewLater() {
        link.schedule(timeout.dividedBy(RENEWALS), () -> {
            if (!ended.isDone()) {
                renewAfter(timeout.dividedBy(2 * RENEWALS));
                renewLater();
            }
        });
    }

    /** Renews the session after {@code silence} without an answer. The reply also shows which commands were lost. */
    private void renewAfter(Duration silence) {
        ClockReading now = link.clocks();
        long answered;
        long next;
        synchronized (this) {
            if (end != null || now.nanosSince(renewed) < silence.toNanos()) {
                return;
            }
            answered = lastSequence - pending.size();
            next = isSending ? lastAttempt : lastAttempt + 1;
        }
        var unused = link.applyRequest(new SessionRequest.KeepAlive(id, answered).encode())
                .whenComplete((applied, failure) -> {
                    if (applied == null) {
                        renewSoon();
                    } else if (SessionOpening.isDone(applied)) {
                        renewed(now);
                        overtaken(next);
                    } else {
                        expired();
                    }
                });
    }

    private synchronized void renewSoon() {
        if (!isRenewalScheduled) {
            isRenewalScheduled = true;
            link.scheduleRetry(LONGEST_DELAY, () -> {
                synchronized (this) {
                    isRenewalScheduled = false;
                }
                renewAfter(timeout.dividedBy(2 * RENEWALS));
            });
        }
    }

    /** The leader has answered a request that was sent at this time, so it counts the timeout from then or later. */
    private synchronized void renewed(ClockReading sentAt) {
        if (sentAt.nanos() > renewed.nanos()) {
            renewed = sentAt;
        }
    }

    private void expired() {
        Supplier<RaftException> expired = () -> new SessionExpiredException(
                "the session has expired: the leader has heard nothing from it for " + timeout);
        end(expired, expired);
    }

    /**
     * Ends the session.
     *
     * @param ofPending the failure of pending commands
     * @param ofLater the failure of commands that are proposed later, and have no effect
     */
    private void end(Supplier<RaftException> ofPending, Supplier<RaftException> ofLater) {
        List<Command> unanswered;
        synchronized (this) {
            if (end != null) {
                return;
            }
            end = ofLater;
            unanswered = List.copyOf(pending);
            pending.clear();
            unsent.clear();
        }
        link.forget(stop);
        ended.complete(null);
        unanswered.forEach(command -> command.answer.completeExceptionally(ofPending.get()));
    }

    /** Ends the session. Its pending commands fail with {@code OutcomeUnknownException}. */
    @Override
    public void close() {
        end(() -> unknown("the session was closed"), () -> new SessionExpiredException("the session was closed"));
        var unused = link.applyRequest(new SessionRequest.Close(id).encode());
    }
}
