package io.raftkit.session;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.machines.Address;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An open session at its client: sends each command until its outcome is known or the session ends. {@code Session}
 * documents the public methods.
 *
 * <p>This object is the only lock for the session, its {@link CommandWindow} and its {@link Renewal}. It is never held
 * while a request is sent or the application is called.
 */
public final class ClientSession {
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(10);
    private static final Duration LONGEST_DELAY = Duration.ofMillis(500);

    /** An attempt to send a command, numbered in their order. */
    private record Attempt(long number, Command command, SessionRequest request, ClockReading sentAt) {}

    private final SessionLink link;
    private final long id;
    private final Duration timeout;
    private final @Nullable Address machine;
    private final Runnable stop;
    private final Renewal renewal;
    private final Deadlines deadlines;
    private final RetransmissionTimer retransmission;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // Guarded by this object.
    private final CommandWindow window = new CommandWindow();
    private long lastIndex;
    private boolean isResendScheduled;
    private Duration delay = SHORTEST_DELAY;

    /** The failure of commands that are proposed after the end; null while the session is open. */
    private @Nullable Supplier<RaftException> end;

    ClientSession(SessionLink link, Duration timeout, @Nullable Address machine, long id, ClockReading openedAt) {
        this.link = link;
        this.id = id;
        this.timeout = timeout;
        this.machine = machine;
        this.renewal = new Renewal(this, window, link, timeout, openedAt);
        this.deadlines = new Deadlines(link);
        this.retransmission = new RetransmissionTimer(link::schedule, this::oldest, renewal::renewNow);
        this.stop = () -> end(() -> unknown("the node of this session has stopped"), ClientSession::stopped);
    }

    static RaftException stopped() {
        return new NodeStoppedException("the node of this session has stopped");
    }

    private static RaftException unknown(String what) {
        return new OutcomeUnknownException(what + ": the command may or may not be applied");
    }

    ClientSession begin() {
        link.onClose(stop);
        renewal.renewLater();
        return this;
    }

    public long id() {
        return id;
    }

    public synchronized long lastIndex() {
        return lastIndex;
    }

    public Duration remaining() {
        return renewal.remaining();
    }

    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    synchronized boolean hasEnded() {
        return end != null;
    }

    private synchronized long oldest() {
        return window.oldest();
    }

    public CompletableFuture<Bytes> propose(Bytes command) {
        return answer(submit(command));
    }

    public CompletableFuture<Bytes> propose(Bytes command, Duration maxWait) {
        Command submitted = submit(command);
        CompletableFuture<Bytes> answer = answer(submitted).copy();
        Duration requestTimeout = link.requestTimeout();
        if (requestTimeout.compareTo(maxWait) < 0) {
            deadlines.add(requestTimeout, answer, () -> withdraw(submitted).ifPresent(answer::completeExceptionally));
        }
        deadlines.add(
                maxWait,
                answer,
                () -> withdraw(submitted)
                        .or(() -> undecided(submitted, maxWait))
                        .ifPresent(answer::completeExceptionally));
        return answer;
    }

    private CompletableFuture<Bytes> answer(Command submitted) {
        return machine == null ? submitted.answer : submitted.answer.thenApply(machine::result);
    }

    private synchronized Optional<RaftException> withdraw(Command command) {
        return command.withdraw();
    }

    private synchronized Optional<RaftException> undecided(Command command, Duration maxWait) {
        return command.isDecided
                ? Optional.empty()
                : Optional.of(OutcomeQuery.exception(maxWait, link.cluster(), () -> handOut(command)));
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
            if (!window.hasRoomFor(command, link.maxPendingBytes())) {
                return Command.failed(new OverloadedException(window.size() + " commands of this session are pending"));
            }
            next = window.add(command);
        }
        sendAll();
        retransmission.begin();
        return next;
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
        return window.isSending() ? null : takeUnsent();
    }

    private synchronized @Nullable Attempt takeUnsent() {
        Command next = window.takeUnsent();
        if (next == null) {
            return null;
        }
        return new Attempt(next.attempt, next, next.request(id, window.answered()), link.clocks());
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
        window.decided(sent.command);
        renewal.renewed(sent.sentAt);
        lastIndex = Math.max(lastIndex, index);
        delay = SHORTEST_DELAY;
    }

    /** The log has the request, but it was not applied, for instance because one before it is missing. */
    private synchronized void refused(Attempt sent) {
        window.arrivedBefore(sent.number);
        sendAgain(sent, null);
    }

    /** A later request was answered, so attempts before {@code next} without an answer are lost. */
    synchronized void overtaken(long next) {
        window.arrivedBefore(next);
        if (!window.isEmpty()) {
            resendLater();
        }
    }

    private synchronized void sendAgain(Attempt sent, @Nullable Throwable failure) {
        if (sent.command.attempt != sent.number) {
            return; // it was sent again meanwhile
        }
        sent.command.attemptFailed(failure);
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
            window.queueAgain();
        }
        sendAll();
    }

    void expired() {
        Supplier<RaftException> expired = () -> new SessionExpiredException(
                "the session has expired: the leader has heard nothing from it for " + timeout);
        end(expired, expired);
    }

    public void close() {
        end(() -> unknown("the session was closed"), () -> new SessionExpiredException("the session was closed"));
        var unused = link.applyRequest(new SessionRequest.Close(id).encode());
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
            unanswered = window.removeAll();
        }
        link.forget(stop);
        ended.complete(null);
        unanswered.forEach(command -> command.answer.completeExceptionally(ofPending.get()));
    }
}
