package io.raftkit.runtime.request;

import io.raftkit.consensus.CommandStamp;
import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.Message.Outcome;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.ProposalLostException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.admission.ProposalLoadShedder;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.session.Bottleneck;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionResponse;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands whose outcome is not known yet, from clients of this node or forwarded by other servers.
 *
 * <p>The log decides the outcome. A proposal accepted at index 12 in term 3 is decided when index 12 is applied: if
 * that entry is its own, it completes with the result; if it is another one, the proposal is lost and can never commit.
 * Losing leadership decides nothing.
 */
@NodeScope
public final class PendingProposals {
    private static final Log LOG = Log.of(PendingProposals.class);

    /** Heap bytes per request, besides the command: future, ids, message. */
    private static final long OVERHEAD_BYTES = 256;

    /** The future of a client's command. It is returned directly, so that each command allocates only one future. */
    abstract static class Answer<T> extends EffectFuture<T> {
        Answer(BooleanSupplier isOwnThread) {
            super(isOwnThread);
        }

        abstract void complete(long index, Bytes result);
    }

    /** A future that completes with the command's result only. */
    static final class Result extends Answer<Bytes> {
        Result(BooleanSupplier isOwnThread) {
            super(isOwnThread);
        }

        @Override
        void complete(long index, Bytes result) {
            complete(result);
        }
    }

    /** A future that completes with the result and the index at which the command was applied. */
    static final class ResultWithIndex extends Answer<Applied> {
        ResultWithIndex(BooleanSupplier isOwnThread) {
            super(isOwnThread);
        }

        @Override
        void complete(long index, Bytes result) {
            complete(new Applied(index, result));
        }
    }

    /** A command of one of this node's clients. */
    private record Request(Proposal proposal, long receivedAt, Answer<?> answer) implements PendingRequests.Request {
        @Override
        public RequestId id() {
            return proposal.id();
        }

        Bytes command() {
            return proposal.command();
        }

        @Override
        public long bytes() {
            return command().length() + OVERHEAD_BYTES;
        }

        @Override
        public RaftException timeoutException(Duration timeout) {
            return unknown("it was not decided within " + timeout.toMillis() + " ms");
        }

        @Override
        public List<Answer<?>> futures() {
            return List.of(answer);
        }
    }

    /** Proposals that were appended together, at consecutive indexes. */
    private static final class Batch {
        final long term;
        final long firstIndex;
        final List<RequestId> requests;
        int decided;

        /** The positions of the renewals that were answered at their commit; null if there are none. */
        @Nullable
        BitSet confirmed;

        Batch(LogId first, List<RequestId> requests) {
            this.term = first.term();
            this.firstIndex = first.index();
            this.requests = requests;
        }

        /** The index of the next proposal to be decided. */
        long index() {
            return firstIndex + decided;
        }

        /** Takes the next proposal; null if it has its answer already. */
        @Nullable
        RequestId next() {
            int position = decided++;
            return confirmed != null && confirmed.get(position) ? null : requests.get(position);
        }

        RequestId confirm(int position) {
            confirmed = confirmed == null ? new BitSet() : confirmed;
            confirmed.set(position);
            return requests.get(position);
        }

        boolean isDecided() {
            return decided == requests.size();
        }
    }

    /** The undecided batches, ordered by log index. The raft loop adds, the apply loop removes; guarded by this. */
    private final Deque<Batch> accepted = new ArrayDeque<>();

    private final PendingRequests<Request> requests;
    private final ProposalLoadShedder shedder;
    private final HeldCommands held;
    private final NodeSettings settings;
    private final Inbox inbox;
    private final Peers peers;
    private final EventLoop raft;
    private final EventLoop apply;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final BooleanSupplier isOwnThread;

    @Inject
    PendingProposals(
            NodeSettings settings,
            NodeLoops loops,
            Inbox inbox,
            Peers peers,
            Lifecycle lifecycle,
            Availability availability) {
        this.settings = settings;
        this.inbox = inbox;
        this.peers = peers;
        this.raft = loops.raft();
        this.apply = loops.apply();
        this.lifecycle = lifecycle;
        this.availability = availability;
        this.isOwnThread = loops.isOwnThread();
        this.requests = new PendingRequests<>(settings, loops);
        this.shedder = new ProposalLoadShedder(settings, raft, apply, inbox, availability, lifecycle, this::refuse);
        this.held = new HeldCommands(
                settings, apply, lifecycle, availability, id -> requests.fail(id, () -> availability.notLeader(null)));
    }

    /** The reason is sent as the result of a forwarded proposal. */
    private void refuse(Proposal proposal, Bottleneck reason) {
        decide(proposal.id(), Outcome.OVERLOADED, 0, reason.encode(), null);
    }

    /** Decides when proposals enter the core. */
    public ProposalLoadShedder shedder() {
        return shedder;
    }

    /** Records that the state machine has applied {@code count} entries from {@code begun} to {@code now}. */
    public void served(int count, long commitIndex, long begun, long now) {
        shedder.served(count, waitingUpTo(commitIndex), begun, now);
    }

    /**
     * The number of entries from the oldest pending proposal up to {@code index}. Older entries do not count, because
     * replaying them is not an overload.
     */
    private synchronized long waitingUpTo(long index) {
        return accepted.isEmpty() ? 0 : index + 1 - accepted.getFirst().index();
    }

    /** Proposes a command of a client. */
    CompletableFuture<Bytes> propose(Bytes command, int checkedBy) {
        Result answer = new Result(isOwnThread);
        shedder.offer(open(command, false, checkedBy, answer));
        return answer;
    }

    CompletableFuture<Bytes> proposeOfTimer(Bytes command, int checkedBy) {
        Result answer = new Result(isOwnThread);
        inbox.offer(open(command, false, checkedBy, answer));
        return answer;
    }

    /** Proposes to end sessions, without awaiting the result. If that is refused at once, it is only logged. */
    public void expire(SessionRequest.Expire request) {
        try {
            inbox.offer(open(request.encode(), true, Proposal.UNCHECKED, new Result(isOwnThread)));
        } catch (RaftException e) {
            LOG.debug("{} cannot propose {} now: {}", settings, request, e.getMessage());
        }
    }

    /**
     * Proposes a session request that this node makes itself, not on behalf of a client. It waits behind no commands.
     */
    public CompletableFuture<Applied> submit(SessionRequest request) {
        ResultWithIndex answer = new ResultWithIndex(isOwnThread);
        inbox.offer(open(request.encode(), true, Proposal.UNCHECKED, answer));
        return answer;
    }

    /** Proposes a command of a client, which is also told the index. */
    CompletableFuture<Applied> apply(Bytes command, boolean isOfSession, int checkedBy) {
        ResultWithIndex answer = new ResultWithIndex(isOwnThread);
        shedder.offer(open(command, isOfSession, checkedBy, answer));
        return answer;
    }

    Proposal open(Bytes command, boolean isOfSession, int checkedBy, Answer<?> answer) {
        String tooLong = whyTooLong(command, isOfSession, checkedBy);
        if (tooLong != null) {
            throw new InvalidRequestException(tooLong);
        }
        if (availability.isLeaderWithFullDisk()) {
            throw availability.diskFullException();
        }
        if (!inbox.hasRoomForEntries()) {
            throw new OverloadedException(
                    settings + " has too many entries that wait for the disk: see memoryBytes in HostLimits");
        }
        long now = raft.nanoTime();
        synchronized (requests) {
            Request request =
                    new Request(new Proposal(requests.nextId(), command, isOfSession, checkedBy), now, answer);
            requests.reserve(request.bytes(), isOfSession && SessionRequest.renews(command));
            requests.add(request);
            return request.proposal();
        }
    }

    /**
     * Why a proposal is too long. Every proposal is checked on its way to the log, whether local or forwarded. An entry
     * that the transport cannot carry would hold up all after it.
     *
     * @return null if it fits
     */
    private @Nullable String whyTooLong(Bytes payload, boolean isOfSession, int checkedBy) {
        int allowed = isOfSession && SessionRequest.isOfMember(payload)
                ? peers.maxPayloadBytes()
                : settings.config().maxCommandBytes();
        if (payload.length() > allowed) {
            return "the command has " + payload.length() + " bytes, and maxCommandBytes and the transport of "
                    + settings + " allow " + allowed;
        }
        if (payload.length() > peers.maxPayloadBytes() - CommandStamp.BYTES
                && CommandStamp.isNeeded(payload, checkedBy)) {
            return "the command needs " + (payload.length() + (long) CommandStamp.BYTES)
                    + " bytes in the log, but the transport carries at most " + peers.maxPayloadBytes()
                    + ": raise its limit (maxFrameBytes in NettyOptions) on all servers";
        }
        return null;
    }

    /** Proposes commands that another server forwards because it takes this node for the leader. */
    public void onForwarded(NodeId from, Message.ForwardProposals message) {
        boolean isAnyHeld = false;
        for (Proposal proposal : message.proposals()) {
            if (!proposal.id().origin().equals(from)) {
                continue;
            }
            if (whyTooLong(proposal.command(), proposal.isOfSession(), proposal.checkedBy()) != null) {
                decide(proposal.id(), Outcome.TOO_LONG, 0, Bytes.EMPTY, null);
            } else if (availability.isLeaderWithFullDisk()) {
                decide(proposal.id(), Outcome.DISK_FULL, 0, Bytes.EMPTY, null);
            } else if (inbox.hasRoomFor(proposal)) {
                isAnyHeld |= !shedder.offer(proposal);
            } else {
                isAnyHeld = true;
                decide(proposal.id(), Outcome.OVERLOADED, 0, Bytes.EMPTY, null);
            }
        }
        if (isAnyHeld) {
            inbox.offer(new Input.ForwardsHeld(from));
        }
    }

    /**
     * Records at which indexes the core has appended proposals. Proposals of an earlier term at the same indexes stay
     * pending: other servers may have their entries, and commit them when one of those servers leads (Figure 8).
     */
    public synchronized void accepted(Effect.Accept effect) {
        Deque<Batch> later = new ArrayDeque<>();
        while (!accepted.isEmpty()
                && accepted.getLast().index() > effect.first().index()) {
            later.addFirst(accepted.removeLast());
        }
        accepted.addLast(new Batch(effect.first(), effect.requests()));
        accepted.addAll(later);
    }

    public void rejected(Effect.Reject effect) {
        shedder.rejected();
        Outcome outcome = switch (effect.reason()) {
            case NOT_LEADER, TRANSFERRING -> Outcome.NOT_LEADER;
            case OVERLOADED -> Outcome.OVERLOADED;
            case UNSUPPORTED -> Outcome.UNSUPPORTED;
        };
        apply.execute(lifecycle.guard(
                () -> effect.requests().forEach(request -> decide(request, outcome, 0, Bytes.EMPTY, effect.leader()))));
    }

    /**
     * Finds the requests of committed entries that are about to be applied. Fails proposals that were accepted at the
     * same indexes in another term: they are lost.
     *
     * @return for each entry, the request that waits for its result, or {@code null}
     */
    public @Nullable RequestId[] committed(List<LogEntry> entries) {
        @Nullable RequestId[] waiting = new RequestId[entries.size()];
        List<RequestId> lost = new ArrayList<>();
        synchronized (this) {
            for (Batch batch : accepted) {
                match(batch, entries, waiting, lost);
            }
            accepted.removeIf(Batch::isDecided);
        }
        lost.forEach(request -> decide(request, Outcome.LOST, 0, Bytes.EMPTY, null));
        inbox.answeringProposals(countRequests(waiting));
        return waiting;
    }

    private static int countRequests(@Nullable RequestId[] waiting) {
        int count = 0;
        for (RequestId request : waiting) {
            count += request == null ? 0 : 1;
        }
        return count;
    }

    private static void match(
            Batch batch, List<LogEntry> entries, @Nullable RequestId[] waiting, List<RequestId> lost) {
        long first = entries.getFirst().index();
        while (!batch.isDecided() && batch.index() < first + waiting.length) {
            int at = (int) (batch.index() - first);
            RequestId request = batch.next();
            if (batch.term == entries.get(at).term()) {
                waiting[at] = request;
            } else if (request != null) {
                lost.add(request);
            }
        }
    }

    /** Answers a renewal whose entry is committed. On the raft loop, because the apply loop may be busy for long. */
    public void confirm(LogId entry, long appliedIndex) {
        RequestId request = takeConfirmed(entry);
        if (request != null) {
            applied(request, appliedIndex, SessionResponse.CONFIRMED);
        }
    }

    private synchronized @Nullable RequestId takeConfirmed(LogId entry) {
        for (Iterator<Batch> latestFirst = accepted.descendingIterator(); latestFirst.hasNext(); ) {
            Batch batch = latestFirst.next();
            long position = entry.index() - batch.firstIndex;
            if (batch.term == entry.term() && position >= batch.decided && position < batch.requests.size()) {
                return batch.confirm((int) position);
            }
        }
        return null;
    }

    /** Completes a proposal whose entry was applied. */
    public void applied(RequestId request, long index, Bytes result) {
        decide(request, Outcome.APPLIED, index, result, null);
    }

    /**
     * Fails the proposals up to {@code index} with an unknown outcome: a snapshot replaced the entries there, so this
     * node cannot tell whether theirs were among them.
     */
    public void skippedTo(long index) {
        shedder.skipped();
        removeUpTo(index).forEach(request -> decide(request, Outcome.UNKNOWN, 0, Bytes.EMPTY, null));
    }

    /**
     * Fails the requests from position {@code from} on with an unknown outcome: a snapshot will replace their entries.
     */
    public void notApplied(@Nullable RequestId[] waiting, int from) {
        for (int i = from; i < waiting.length; i++) {
            RequestId request = waiting[i];
            if (request != null) {
                decide(request, Outcome.UNKNOWN, 0, Bytes.EMPTY, null);
            }
        }
    }

    private synchronized List<RequestId> removeUpTo(long index) {
        List<RequestId> removed = new ArrayList<>();
        for (Batch batch : accepted) {
            while (!batch.isDecided() && batch.index() <= index) {
                RequestId request = batch.next();
                if (request != null) {
                    removed.add(request);
                }
            }
        }
        accepted.removeIf(Batch::isDecided);
        return removed;
    }

    /** Records proposals of this node's clients that are being forwarded to the leader. */
    public void forwarded(Message.ForwardProposals message) {
        requests.forwarded(message.proposals().stream().map(Proposal::id));
        shedder.forwarded(message.proposals());
    }

    /** Continues the held commands, and fails those forwarded to the previous leader, which may never answer. */
    public void leaderChanged(@Nullable NodeId leader) {
        shedder.leaderChanged(settings.self().equals(leader), peers.members().size());
        if (leader != null) {
            apply.execute(lifecycle.guard(() -> held.leaderKnown().forEach(this::proposeAgain)));
        }
        List<RequestId> unanswered = requests.removeForwarded();
        if (!unanswered.isEmpty()) {
            apply.execute(lifecycle.guard(() -> unanswered.forEach(
                    id -> requests.fail(id, () -> unknown("the leader it was forwarded to no longer leads")))));
        }
    }

    /** Completes a forwarded proposal with the leader's answer. */
    public void onResponse(Message.ProposalResponse response) {
        shedder.answered(response.request().number(), response.index());
        Runnable answer = lifecycle.guard(() ->
                decide(response.request(), response.outcome(), response.index(), response.result(), response.leader()));
        if (isConfirmation(response)) {
            answer.run(); // calls no code of the application
        } else {
            apply.execute(answer);
        }
    }

    private boolean isConfirmation(Message.ProposalResponse response) {
        Request request = response.result().equals(SessionResponse.CONFIRMED) ? requests.get(response.request()) : null;
        return request != null && request.proposal().isOfSession() && SessionRequest.renews(request.command());
    }

    /** Answers the client, or the server that forwarded its proposal. */
    private void decide(RequestId id, Outcome outcome, long index, Bytes result, @Nullable NodeId leader) {
        if (!id.origin().equals(settings.self())) {
            peers.send(
                    id.origin(),
                    result.length() <= peers.maxPayloadBytes()
                            ? new Message.ProposalResponse(id, outcome, index, result, leader)
                            : new Message.ProposalResponse(id, Outcome.RESULT_TOO_LONG, index, Bytes.EMPTY, leader));
            return;
        }
        requests.answered(id);
        if (outcome == Outcome.NOT_LEADER && tryHold(id)) {
            return;
        }
        Request request = requests.remove(id);
        if (request != null && outcome == Outcome.APPLIED) {
            request.answer().complete(index, result);
        } else if (request != null && outcome == Outcome.OVERLOADED && !result.isEmpty()) {
            request.answer().completeExceptionally(Bottleneck.decode(result).refusal(result.toUtf8()));
        } else if (request != null) {
            boolean isOfOpenSession = outcome == Outcome.UNSUPPORTED && !SessionRequest.opens(request.command());
            request.answer()
                    .completeExceptionally(isOfOpenSession ? outdated(leader) : failure(outcome, index, leader));
        }
    }

    /** A follower that does not forward commands refuses them under every leader, so waiting would not help. */
    private boolean tryHold(RequestId id) {
        Request request = requests.get(id);
        return request != null
                && request.proposal().isOfSession()
                && SessionRequest.hasCommand(request.command())
                && settings.config().forwardProposals()
                && held.tryHold(id);
    }

    /** The command gets a new id, so that no answer to its first attempt can decide the second. */
    private void proposeAgain(RequestId id) {
        Request first = requests.remove(id);
        if (first == null) {
            return;
        }
        try {
            shedder.offer(open(first.command(), true, first.proposal().checkedBy(), first.answer()));
        } catch (RaftException e) {
            first.answer().completeExceptionally(e);
        }
        if (!lifecycle.isRunning()) {
            close(); // the node may have failed its pending requests while this one was not among them
        }
    }

    /**
     * The error for a request of an open session that a leader refuses because its feature level allows no
     * sessions: that leader is out of date.
     */
    private static RaftException outdated(@Nullable NodeId leader) {
        return new NotLeaderException("the leader does not know yet that the cluster uses sessions: try again", leader);
    }

    private RaftException failure(Outcome outcome, long index, @Nullable NodeId leader) {
        return switch (outcome) {
            case NOT_LEADER -> availability.notLeader(leader);
            case OVERLOADED ->
                new OverloadedException("the leader has reached a limit: maxUncommittedBytes for entries that are not"
                        + " committed, or maxPendingBytes for proposals that it has not processed");
            case DISK_FULL -> availability.diskFullException();
            case LOST ->
                new ProposalLostException("a newer leader replaced the command's entry: it will never be committed");
            case UNKNOWN -> unknown("a snapshot replaced its entry before it was applied");
            case TOO_LONG ->
                new InvalidRequestException(
                        "the command is longer than the leader allows by maxCommandBytes or its transport");
            case RESULT_TOO_LONG ->
                new ResultTooLongException(
                        "the command was applied at index " + index + ", but its result is longer than a message from"
                                + " the leader can be: return a shorter one, and query the rest",
                        index);
            case UNSUPPORTED ->
                new InvalidRequestException("the cluster cannot use sessions yet: not all members have reported that"
                        + " they support them, or their configuration is being changed. A new cluster needs its first"
                        + " leader for that. Otherwise connect every member, and upgrade those without sessions");
            case CONFLICT, INVALID, UNREACHABLE, APPLIED ->
                throw new IllegalArgumentException(
                        "internal error: unexpected outcome of a failed proposal: " + outcome);
        };
    }

    private static OutcomeUnknownException unknown(String reason) {
        return new OutcomeUnknownException("the command may or may not be committed: " + reason);
    }

    /** The estimated heap bytes of the pending commands of this node's clients. From any thread. */
    public long bytes() {
        return requests.bytes();
    }

    /** Fails all pending requests because the node stops. */
    void close() {
        requests.failAll(() -> {
            NodeStoppedException reason = lifecycle.stopped();
            return new OutcomeUnknownException(
                    "the command may or may not be committed: " + reason.getMessage(), reason.getCause());
        });
        removeUpTo(Long.MAX_VALUE);
        shedder.close();
    }
}
