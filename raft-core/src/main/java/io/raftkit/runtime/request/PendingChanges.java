package io.raftkit.runtime.request;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.Message.Outcome;
import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Changes of the members or the leader that an administrator has requested. The leader's core times them out. */
@NodeScope
public final class PendingChanges {
    private static final int MAX_PENDING = 1_000;

    /**
     * A request of this node's administrators.
     *
     * @param mayForward whether the request is forwarded to the leader if this node does not lead
     */
    private record Pending(Message.Change change, boolean mayForward, CompletableFuture<Long> answer) {}

    private final Map<RequestId, Pending> pending = new ConcurrentHashMap<>();

    /** Begins at another number after a restart, so that a late answer matches no later request. */
    private final AtomicLong lastNumber;

    private final NodeSettings settings;
    private final Inbox inbox;
    private final Peers peers;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;
    private final Availability availability;

    @Inject
    PendingChanges(
            NodeSettings settings,
            Inbox inbox,
            Peers peers,
            NodeLoops loops,
            Lifecycle lifecycle,
            Availability availability) {
        this.settings = settings;
        this.inbox = inbox;
        this.peers = peers;
        this.loops = loops;
        this.lifecycle = lifecycle;
        this.availability = availability;
        this.lastNumber = new AtomicLong(loops.raft().nanoTime());
    }

    /** Requests a membership change. The future completes with the log index of the new configuration. */
    CompletableFuture<Long> changeMembership(Configuration target, long expectedIndex, boolean mayForward) {
        int length = target.encode().length();
        if (length > peers.maxPayloadBytes()) {
            throw new InvalidRequestException("the configuration has " + length
                    + " bytes, but the transport carries at most " + peers.maxPayloadBytes());
        }
        return add(new Message.Change(nextId(), target, expectedIndex, null), mayForward);
    }

    /** Hands leadership over to {@code target}, or to a voter that the leader chooses if that is null. */
    public CompletableFuture<Long> transferLeadership(@Nullable NodeId target, boolean mayForward) {
        return add(new Message.Change(nextId(), null, 0, target), mayForward);
    }

    private RequestId nextId() {
        return new RequestId(settings.self(), lastNumber.incrementAndGet());
    }

    private CompletableFuture<Long> add(Message.Change change, boolean mayForward) {
        if (pending.size() >= MAX_PENDING) {
            throw new OverloadedException(settings + " has " + MAX_PENDING
                    + " pending changes of members or leader: wait until some have completed");
        }
        CompletableFuture<Long> answer = new EffectFuture<>(loops.isOwnThread());
        pending.put(change.id(), new Pending(change, mayForward, answer));
        inbox.offer(input(change));
        return answer;
    }

    private static Input input(Message.Change change) {
        return change.target() == null
                ? new Input.TransferLeadership(change.id(), change.leader())
                : new Input.ChangeMembership(change.id(), change.target(), change.expectedIndex());
    }

    /** Handles changes that another server forwards because it considers this node the leader. */
    public void onForwarded(NodeId from, Message.ForwardProposals message) {
        message.changes().stream()
                .filter(change -> change.id().origin().equals(from))
                .forEach(change -> inbox.offer(input(change)));
    }

    public void done(Effect.Done effect) {
        decide(effect.request(), Outcome.APPLIED, effect.index(), "", null);
    }

    public void notDone(Effect.NotDone effect) {
        Pending refused = pending.get(effect.request());
        NodeId leader = effect.leader();
        if (effect.reason() == Effect.Failure.NOT_LEADER && leader != null && refused != null && refused.mayForward()) {
            forward(refused.change(), leader);
        } else {
            decide(effect.request(), outcome(effect.reason()), 0, effect.explanation(), leader);
        }
    }

    /** Forwards a change to the leader, once.  */
    private void forward(Message.Change change, NodeId leader) {
        peers.send(leader, new Message.ForwardProposals(List.of(), List.of(change)));
        RequestId id = change.id();
        Duration timeout = settings.config().requestTimeout();
        String reason = "the leader, " + leader + ", has not answered within " + timeout.toMillis() + " ms";
        loops.raft().schedule(timeout.toNanos(), () -> answer(id, Outcome.UNKNOWN, 0, reason, leader));
    }

    private static Outcome outcome(Effect.Failure reason) {
        return switch (reason) {
            case NOT_LEADER -> Outcome.NOT_LEADER;
            case CONFLICT -> Outcome.CONFLICT;
            case INVALID -> Outcome.INVALID;
            case UNREACHABLE -> Outcome.UNREACHABLE;
            case UNKNOWN -> Outcome.UNKNOWN;
        };
    }

    /** Answers the administrator, or the server that forwarded the request. */
    private void decide(RequestId id, Outcome outcome, long index, String reason, @Nullable NodeId leader) {
        if (id.origin().equals(settings.self())) {
            answer(id, outcome, index, reason, leader);
        } else {
            peers.send(id.origin(), new Message.ProposalResponse(id, outcome, index, Bytes.utf8(reason), leader));
        }
    }

    /** Completes the forwarded change that this response answers. Returns false if it answers no pending change. */
    public boolean onResponse(Message.ProposalResponse response) {
        boolean isOfChange = pending.containsKey(response.request());
        if (isOfChange) {
            String reason = response.result().toUtf8();
            answer(response.request(), response.outcome(), response.index(), reason, response.leader());
        }
        return isOfChange;
    }

    private void answer(RequestId id, Outcome outcome, long index, String reason, @Nullable NodeId leader) {
        Runnable complete = lifecycle.guard(() -> {
            Pending request = pending.remove(id);
            if (request != null && outcome == Outcome.APPLIED) {
                request.answer().complete(index);
            } else if (request != null) {
                request.answer().completeExceptionally(failure(outcome, reason, leader));
            }
        });
        if (outcome != Outcome.UNKNOWN && outcome != Outcome.UNREACHABLE) {
            loops.apply().execute(complete);
        } else if (pending.containsKey(id)) {
            loops.bulk().executeApart(complete); // a blocked apply loop must not delay a timeout
        }
    }

    private RaftException failure(Outcome outcome, String reason, @Nullable NodeId leader) {
        return switch (outcome) {
            case NOT_LEADER ->
                reason.isEmpty() ? availability.notLeader(leader) : new NotLeaderException(reason, leader);
            case CONFLICT -> new ConfigurationConflictException(reason);
            case INVALID -> new InvalidRequestException(reason);
            case UNREACHABLE -> new UnreachableException(reason);
            default -> unknown(reason);
        };
    }

    private static OutcomeUnknownException unknown(String reason) {
        return new OutcomeUnknownException("the change may or may not take effect: " + reason);
    }

    /** Fails all pending changes because the node stops. */
    void close() {
        String reason = String.valueOf(lifecycle.stopped().getMessage());
        pending.values().forEach(request -> request.answer().completeExceptionally(unknown(reason)));
        pending.clear();
    }
}
