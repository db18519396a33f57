package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.phrases.Durations;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An open session at its client: sends each command until its outcome is known or the session ends. {@code Session}
 * documents the public methods.
 *
 * <p>This object is the only lock for the session, its {@link CommandWindow}, {@link Renewal} and
 * {@link ResultRetention}. It is never held while a request is sent or the application is called.
 */
public final class ClientSession {
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(10);
    private static final Duration LONGEST_DELAY = Duration.ofMillis(500);
    private static final long DEADLOCK_CHECK_MILLIS = 100;

    /** One attempt to send a command. Attempts are numbered in the order in which they are sent. */
    private record Attempt(long number, Command command, SessionRequest request, ClockReading sentAt) {}

    /** The future of a command. */
    private final class Answer extends RequestFuture<Bytes> {
        /** Guarded by the session. Null if the session did not accept the command. */
        private @Nullable Command command;

        Answer() {
            super(isOwnThread);
        }

        /**
         * Withdraws the command if no attempt to send it can have had an effect. Otherwise fails the future with an
         * {@code UndecidedException}, and the command may still be applied.
         */
        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            if (!isDone() && withdraw().isPresent()) {
                return super.cancel(mayInterruptIfRunning);
            }
            undecided("at cancel(), which cannot withdraw the command").ifPresent(this::completeExceptionally);
            return isCancelled();
        }

        @Override
        protected void release() {
            synchronized (ClientSession.this) {
                if (command != null) {
                    command.isGivenUp = true;
                    var _ = withdraw();
                }
            }
        }

        Optional<RaftException> withdraw() {
            synchronized (ClientSession.this) {
                return command == null ? Optional.empty() : window.withdraw(command);
            }
        }

        Optional<RaftException> undecided(String when) {
            synchronized (ClientSession.this) {
                Command pending = command;
                if (pending == null || pending.isDecided || isDone()) {
                    return Optional.empty();
                }
                window.hasHandle(pending);
                ClusterId cluster = link.cluster();
                return Optional.of(OutcomeQuery.exception(when, () -> new Handle(cluster, handOut(pending))));
            }
        }
    }

    private final SessionLink link;
    private final BooleanSupplier isOwnThread;
    private final long id;
    private final Duration timeout;
    private final @Nullable MachinePrefix machine;
    private final Runnable stop;
    private final Renewal renewal;
    private final ResultRetention retention;
    private final Deadlines deadlines;
    private final RetransmissionTimer retransmission;

    // Guarded by this object.
    private final CommandWindow window = new CommandWindow();
    private final SessionBacklog backlog;
    private final LoadLimit load;
    private final Set<RequestFuture<Void>> awaitingEnd = new LinkedHashSet<>();
    private long lastTicket;
    private long lastIndex;

    /** The time that the latest answer took. Measured only while the send window is narrowed. */
    private long roundTripNanos;

    /** The caller of {@link #proposeWhenRoom} whose lock has blocked all answers since the last one. */
    private @Nullable Thread blocker;

    private long blockedSince;

    private boolean isResendScheduled;
    private Duration delay = SHORTEST_DELAY;

    /** Creates the exception for commands that are proposed after the session has ended; null while it is open. */
    private @Nullable Supplier<RaftException> end;

    ClientSession(SessionLink link, Duration timeout, @Nullable MachinePrefix machine, long id, ClockReading openedAt) {
        this.link = link;
        this.isOwnThread = link::isOwnThread;
        this.id = id;
        this.timeout = timeout;
        this.machine = machine;
        this.renewal = new Renewal(this, window, link, timeout, openedAt);
        this.retention = new ResultRetention(this, window, link);
        this.backlog = new SessionBacklog(window, link);
        this.load = new LoadLimit(link.requestTimeout(), openedAt.nanos());
        this.deadlines = new Deadlines(link);
        this.retransmission = new RetransmissionTimer(link::schedule, this::oldest, renewal::probe);
        this.stop = () -> end(() -> unknown(whyStopped(link)), () -> stopped(link));
    }

    static RaftException stopped(SessionLink link) {
        return new NodeStoppedException(whyStopped(link));
    }

    private static String whyStopped(SessionLink link) {
        return "the node or client of this session has stopped"
                + (link instanceof ExplainedLink explained ? " (" + explained.stopReason() + ")" : "");
    }

    private static RaftException unknown(String what) {
        return new OutcomeUnknownException(what + ": the command may or may not be applied");
    }

    /**
     * Creates the exception for a command that is proposed after the session has ended. A command that was pending at
     * the end fails with the same type of exception, but another message.
     */
    private static RaftException notSent(String reason) {
        return new SessionExpiredException(reason + "; this attempt was not sent");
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
        RequestFuture<Void> ended = new RequestFuture<>(isOwnThread);
        var _ = ended.whenComplete((nothing, failure) -> forget(ended));
        synchronized (this) {
            if (end == null) {
                awaitingEnd.add(ended);
                return ended;
            }
        }
        ended.complete(null);
        return ended;
    }

    private synchronized void forget(RequestFuture<Void> ended) {
        awaitingEnd.remove(ended);
    }

    public synchronized boolean hasEnded() {
        return end != null;
    }

    private synchronized long oldest() {
        return window.oldest();
    }

    /**
     * Proposes a command.
     *
     * @param ticket from {@link #ticketFor}; 0 unless the command is a {@code PreparedCommand}
     */
    public CompletableFuture<Bytes> propose(Bytes command, long ticket) {
        return withoutAddress(submit(command, ticket, SessionBacklog.NO_DEADLINE));
    }

    public CompletableFuture<Bytes> propose(Bytes command, long ticket, Duration maxWait) {
        Answer answer = submit(command, ticket, Deadlines.nanos(maxWait));
        if (link.requestTimeout().compareTo(maxWait) < 0) {
            withdrawLater(answer);
        }
        deadlines.add(
                maxWait,
                answer,
                () -> answer.withdraw()
                        .or(() -> answer.undecided("after " + Durations.text(maxWait)))
                        .ifPresent(answer::completeExceptionally));
        return withoutAddress(answer);
    }

    /** Withdraws a command that no leader has accepted, unless it only waits for its turn at slow links or disks. */
    private void withdrawLater(Answer answer) {
        deadlines.add(link.requestTimeout(), answer, () -> {
            if (awaitsCommits()) {
                withdrawLater(answer);
            } else {
                answer.withdraw().ifPresent(answer::completeExceptionally);
            }
        });
    }

    private synchronized boolean awaitsCommits() {
        return backlog.awaitsCommits();
    }

    public CompletableFuture<Bytes> proposeWhenRoom(Bytes content) throws InterruptedException {
        RequestFuture.requireMayWait(isOwnThread, "proposeWhenRoom()");
        Bytes command = addressed(content);
        link.check(command);
        Answer answer = new Answer();
        while (true) {
            boolean hasRoom;
            RaftException refusal;
            synchronized (this) {
                hasRoom = awaitRoom(command);
                refusal = hasRoom ? admit(command, 0, SessionBacklog.NO_DEADLINE, answer) : null;
            }
            if (hasRoom) {
                return withoutAddress(sendUnless(refusal, answer));
            }
            // Without this object's lock, which a thread that delivers answers may wait for at any time.
            CallerLocks.findBlockedDelivery().ifPresent(blocked -> blocksAnswers(command, blocked));
        }
    }

    /** Returns false if there is no room, and no answer has arrived for {@link #DEADLOCK_CHECK_MILLIS}. */
    private synchronized boolean awaitRoom(Bytes command) throws InterruptedException {
        while (end == null && !hasRoomToLoad(command) && !mayExceedLoad(command)) {
            long oldest = window.oldest();
            wait(DEADLOCK_CHECK_MILLIS);
            if (window.oldest() == oldest) {
                return false;
            }
        }
        return true;
    }

    private boolean mayExceedLoad(Bytes command) {
        return Thread.currentThread().equals(blocker) && window.hasRoomFor(command, link.maxPendingBytes());
    }

    /**
     * No answer can make room while the caller holds its lock, so the caller may fill the session instead. The blocked
     * thread may belong to another node or client, so the caller fails only if no answer arrives for a request timeout.
     */
    private synchronized void blocksAnswers(Bytes command, String blocked) {
        blockedSince = blocker == null ? link.nanoTime() : blockedSince;
        if (!window.hasRoomFor(command, link.maxPendingBytes())
                && link.nanoTime() - blockedSince >= link.requestTimeout().toNanos()) {
            throw new IllegalStateException("proposeWhenRoom() would deadlock: the session is full with "
                    + window.size() + " commands, and none can be answered until the caller releases a lock, because "
                    + blocked + ". This command was not proposed. Load outside the lock, or in smaller batches");
        }
        blocker = Thread.currentThread();
    }

    synchronized boolean hasRoomToLoad(Bytes command) {
        return window.hasRoomFor(command, link.maxPendingBytes())
                && !window.isAtSendLimit()
                && window.size() < load.commands(link.nanoTime());
    }

    /**
     * Checks the content of a new {@code PreparedCommand}, and returns its ticket: the number that identifies it in its
     * session. The command gets its sequence number only when it is proposed.
     */
    public long ticketFor(Bytes command) {
        link.check(addressed(command));
        synchronized (this) {
            return ++lastTicket;
        }
    }

    /** The encoded {@link Handle} of the {@code PreparedCommand} with this ticket. */
    public Bytes handle(Bytes command, long ticket) {
        return new Handle(link.cluster(), List.of(Command.unordered(id, ticket, addressed(command)))).encode();
    }

    private Bytes addressed(Bytes command) {
        return machine == null ? command : machine.on(command);
    }

    private CompletableFuture<Bytes> withoutAddress(Answer answer) {
        return machine == null ? answer : RequestFuture.map(answer, machine::result);
    }

    private synchronized List<SessionRequest> handOut(Command command) {
        return command.handOut(id);
    }

    private Answer submit(Bytes content, long ticket, long maxWaitNanos) {
        Bytes command = addressed(content);
        link.check(command);
        Answer answer = new Answer();
        return sendUnless(admit(command, ticket, maxWaitNanos, answer), answer);
    }

    private Answer sendUnless(@Nullable RaftException refusal, Answer answer) {
        if (refusal == null) {
            sendAll();
            retransmission.begin();
        } else {
            answer.completeExceptionally(refusal);
        }
        return answer;
    }

    private synchronized @Nullable RaftException admit(Bytes command, long ticket, long maxWaitNanos, Answer answer) {
        if (end != null) {
            return end.get();
        }
        if (!window.hasRoomFor(command, link.maxPendingBytes())
                || !(Thread.currentThread().equals(blocker) || backlog.tryAdmit(maxWaitNanos))) {
            return new OverloadedException(
                    window.size() + " commands of this session are pending: proposeWhenRoom waits for room");
        }
        Command added = window.add(command, ticket, answer);
        added.hasDeadline = maxWaitNanos != SessionBacklog.NO_DEADLINE;
        added.deadline = added.hasDeadline ? link.nanoTime() + maxWaitNanos : 0;
        answer.command = added;
        return null;
    }

    /** Sends the commands that wait, one thread at a time, so that they reach the node in their order. */
    private void sendAll() {
        for (Attempt next = beginSending(); next != null; next = takeUnsent()) {
            Attempt sent = next;
            var _ = link.applyRequest(sent.request.encode())
                    .whenComplete((applied, failure) -> answered(sent, applied, failure));
        }
    }

    private synchronized @Nullable Attempt beginSending() {
        return window.isSending() ? null : takeUnsent();
    }

    private synchronized @Nullable Attempt takeUnsent() {
        if (window.isOverloaded && window.isNarrowed()) {
            window.withdrawIfLate(link.nanoTime() + Math.min(roundTripNanos, promptNanos()));
        }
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
            link.executeApart(() -> end(
                    () -> unknown("the node of this session was removed from the cluster"),
                    () -> notSent("the node of this session was removed from the cluster")));
        } else if (link.isGroupUnknown()) {
            groupRemoved();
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
            case ANSWERED -> {
                // The cluster has discarded the result. If this is the first answer, the command is a PreparedCommand
                // that was applied or skipped long ago. Otherwise the answer is a late duplicate, and is ignored.
                if (decided(sent, index)) {
                    command.answer.completeExceptionally(response.noLongerKept());
                }
            }
            default -> refused(sent);
        }
    }

    private synchronized RaftException refusal(Command command) {
        return command.refusal == null
                ? new InvalidRequestException("the command was not applied, and will not be: a node has refused it")
                : command.refusal;
    }

    /** Records that the command's outcome is known. Returns false if an earlier answer has already decided it. */
    private synchronized boolean decided(Attempt sent, long index) {
        boolean isFirst = !sent.command.isDecided;
        window.decided(sent.command);
        backlog.answered();
        if (isFirst) {
            load.answered(link.nanoTime());
        }
        blocker = null;
        notifyAll(); // producers wait for room
        if (window.isNarrowed() || window.hasSendable()) {
            sendMore(sent);
        }
        retention.begin();
        renewal.renewed(sent.sentAt);
        lastIndex = Math.max(lastIndex, index);
        delay = SHORTEST_DELAY;
        return isFirst;
    }

    private void sendMore(Attempt answered) {
        roundTripNanos = link.nanoTime() - answered.sentAt.nanos();
        if (roundTripNanos < promptNanos()) {
            window.widen(answered.command, link.maxPendingBytes());
        } else if (!window.isEmpty()) {
            window.isOverloaded = true;
        }
        if (window.hasSendable() && !window.isSending()) {
            link.schedule(Duration.ZERO, this::sendAll);
        }
    }

    private long promptNanos() {
        return SessionTime.PROMPT_ANSWER.of(link.requestTimeout());
    }

    /**
     * Schedules a resend of a request that reached the log but was not applied, for instance because an earlier command
     * is missing.
     */
    private synchronized void refused(Attempt sent) {
        window.arrivedBefore(sent.number);
        sendAgain(sent, null);
    }

    /**
     * Schedules a resend after a later request was answered: unanswered attempts with a number below {@code next} count
     * as lost.
     */
    synchronized void overtaken(long next) {
        window.arrivedBefore(next);
        retention.again();
        if (!window.isEmpty()) {
            resendLater();
        }
    }

    private synchronized void sendAgain(Attempt sent, @Nullable Throwable failure) {
        if (sent.command.attempt != sent.number) {
            return; // it was sent again meanwhile
        }
        sent.command.attemptFailed(failure);
        if (failure instanceof OutcomeUnknownException) {
            window.narrow();
        } else if (failure instanceof OverloadedException overload && overload.isBacklog()) {
            window.throttle(sent.command);
            window.isOverloaded = true;
            backlog.refused(overload);
        } else if (failure != null && !(failure instanceof OverloadedException)) {
            window.isOverloaded = false;
        }
        if (sent.command.isGivenUp) {
            var _ = window.withdraw(sent.command);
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
            window.queueAgain();
        }
        sendAll();
    }

    void groupRemoved() {
        String reason = "the group of this session was removed";
        link.executeApart(() -> end(() -> unknown(reason), () -> notSent(reason)));
    }

    void expired() {
        String reason = "the session has expired: the leader has heard nothing from it for " + Durations.text(timeout);
        end(
                () -> new SessionExpiredException(reason + "; the command may or may not have been applied"),
                () -> notSent(reason));
    }

    public void close() {
        end(() -> unknown("the session was closed"), () -> notSent("the session was closed"));
        var _ = link.applyRequest(new SessionRequest.Close(id).encode());
    }

    /**
     * Ends the session.
     *
     * @param ofPending the failure of pending commands
     * @param ofLater the failure of commands that are proposed later, and have no effect
     */
    private void end(Supplier<RaftException> ofPending, Supplier<RaftException> ofLater) {
        List<Command> unanswered;
        List<CompletableFuture<Void>> ended;
        synchronized (this) {
            if (end != null) {
                return;
            }
            end = ofLater;
            unanswered = window.removeAll();
            notifyAll();
            ended = List.copyOf(awaitingEnd);
        }
        link.forget(stop);
        ended.forEach(each -> each.complete(null));
        unanswered.forEach(command -> command.answer.completeExceptionally(ofPending.get()));
    }
}
