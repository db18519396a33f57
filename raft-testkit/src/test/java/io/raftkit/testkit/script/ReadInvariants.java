package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Inquiry;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.consensus.Quorum;
import io.raftkit.consensus.ReadLease;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the two rules that keep reads fresh. A broken rule shows here at once, but makes a read stale only in a rare
 * order of events.
 */
final class ReadInvariants {
    /** What one leader has exchanged with the other servers in its term. */
    private static final class Leadership {
        /** As of the leader's last step. */
        @Nullable
        ReadLease lease;

        long sentRound;
        final Map<NodeId, Long> answeredRound = new HashMap<>();

        /** The last round that has reached each server. */
        final Map<NodeId, Long> receivedRound = new HashMap<>();

        /** For each read, the last round that had been sent when it arrived. */
        final Map<RequestId, Long> roundBefore = new HashMap<>();

        /** When each server last heard this leader, by that server's clock. */
        final Map<NodeId, Long> heardAt = new HashMap<>();

        void received(NodeId at, long round) {
            receivedRound.put(at, later(receivedRound.getOrDefault(at, 0L), round));
        }

        void answered(NodeId from, long round) {
            answeredRound.put(from, later(answeredRound.getOrDefault(from, 0L), round));
        }
    }

    private final Servers servers;
    private final Map<Long, Leadership> terms = new HashMap<>();

    ReadInvariants(Servers servers) {
        this.servers = servers;
    }

    void stepped(Step step, ScriptSettings settings) {
        ScriptedServer server = step.server();
        if (step.input() instanceof Input.Receive received) {
            received(server, received.from(), received.message());
        }
        step.effects().forEach(effect -> answersOnlyItsOwnTerm(server, effect));
        if (!step.before().isLeader() && !server.leads()) {
            return;
        }
        Leadership leadership =
                of(server.leads() ? server.status().term() : step.before().term());
        if (step.input() instanceof Input.Read read) {
            read.requests().forEach(id -> leadership.roundBefore.put(id, leadership.sentRound));
        }
        boolean isByLease = step.input() instanceof Input.Read read
                && read.mayUseLease()
                && leadership.lease != null
                && leadership.lease.isValidAt(server.clocks());
        for (Effect effect : step.effects()) {
            leadership.sentRound = later(leadership.sentRound, roundSentBy(effect));
            if (effect instanceof Effect.ReadReady ready && !isByLease) {
                ready.requests().forEach(read -> isConfirmedByLaterAnswers(step, leadership, read));
            }
        }
        ReadLease lease = server.running().readLease();
        leadership.lease = lease;
        if (lease != null && settings.hasOneTime()) {
            endsBeforeThePromises(server, leadership, lease);
        }
    }

    private Leadership of(long term) {
        return terms.computeIfAbsent(term, any -> new Leadership());
    }

    private void received(ScriptedServer server, NodeId from, Message message) {
        if (message instanceof Message.AppendEntries request) {
            of(request.term()).heardAt.put(server.id(), server.clocks().nanos());
            of(request.term()).received(server.id(), request.round());
        } else if (message instanceof QuietMessage.Mark mark) {
            of(mark.term()).received(server.id(), mark.round());
        } else if (message instanceof Message.AppendEntriesResponse answer) {
            of(answer.term()).answered(from, answer.round());
        } else if (message instanceof QuietMessage.Acknowledgement answer) {
            of(answer.term()).answered(from, answer.round());
        }
    }

    /** Rounds begin anew in each term, so the round of an earlier term's request would confirm a later read. */
    private void answersOnlyItsOwnTerm(ScriptedServer server, Effect effect) {
        if (effect instanceof Effect.Send send
                && send.message() instanceof Message.AppendEntriesResponse answer
                && later(0, answer.round()) > of(answer.term()).receivedRound.getOrDefault(server.id(), 0L)) {
            throw new Violation(
                    "True Claims",
                    server.id() + " answers round " + answer.round() + " of term " + answer.term() + " unasked");
        }
    }

    /** The later of two rounds. An inquiry belongs to no round. */
    private static long later(long known, long round) {
        return round == Inquiry.ROUND ? known : Math.max(known, round);
    }

    private static long roundSentBy(Effect effect) {
        if (effect instanceof Effect.Send send && send.message() instanceof Message.AppendEntries request) {
            return request.round();
        } else if (effect instanceof Effect.Send send && send.message() instanceof QuietMessage.Mark mark) {
            return mark.round();
        }
        return effect instanceof Effect.Replicate replicate ? replicate.round() : 0;
    }

    /** An answer to a round that was sent before the read may be older than the election of another leader. */
    private static void isConfirmedByLaterAnswers(Step step, Leadership leadership, RequestId read) {
        NodeId leader = step.server().id();
        long before = leadership.roundBefore.getOrDefault(read, 0L);
        Predicate<NodeId> hasConfirmed =
                voter -> voter.equals(leader) || leadership.answeredRound.getOrDefault(voter, 0L) > before;
        if (!Quorum.of(step.before().configuration()).holds(hasConfirmed)
                && !Quorum.of(step.server().status().configuration()).holds(hasConfirmed)) {
            throw new Violation(
                    "Reads Await Later Answers",
                    leader + " answers a read, although no majority has answered a round after " + before);
        }
    }

    /** Looks one restart ahead: after it, a voter knows only the lease of its durable configuration. */
    private void endsBeforeThePromises(ScriptedServer leader, Leadership leadership, ReadLease lease) {
        long left = leader.realTimeUntil(lease.countsFrom().nanos() + lease.durationNanos());
        if (servers.areMajority(
                leader.status().configuration(), voter -> voter != leader && promiseLeft(voter, leadership) < left)) {
            throw new Violation(
                    "Leases Are Promised", leader.id() + " holds a lease that outlasts the promises of a majority");
        }
    }

    private static long promiseLeft(ScriptedServer voter, Leadership leadership) {
        Long heardAt = leadership.heardAt.get(voter.id());
        Configuration durable = voter.disk().durableConfiguration();
        return heardAt == null || durable == null
                ? 0
                : voter.realTimeUntil(heardAt + TimeUnit.MILLISECONDS.toNanos(durable.leaseMillis()));
    }
}
