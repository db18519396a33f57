package io.raftkit.host.placement;

import io.raftkit.deployment.Step;
import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UnreachableException;
import io.raftkit.host.Replica;
import io.raftkit.host.placement.PlacementMessage.Question;
import io.raftkit.host.placement.PlacementMessage.Report;
import io.raftkit.host.placement.PlacementMessage.State;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes replicas that are no members, and confirms that for other hosts.
 *
 * <p>A confirmation follows a linearizable read that began after the question, so a deposed leader gives none. A move
 * can still add the replica afterwards, but gives it no vote before it has answered a {@code MoveRequest}. Such a
 * request cancels the deletion, or gets no answer if that has begun.
 */
final class OrphanReplicaCleaner {
    /** Election timeouts in which an empty replica that is joining can become a member. */
    private static final int TIMEOUTS_OF_AN_ADMISSION = 3;

    private final PlacementContext site;
    private final Moves moves;
    private final Map<GroupId, Discard> byGroup = new HashMap<>();

    OrphanReplicaCleaner(PlacementContext site, Moves moves) {
        this.site = site;
        this.moves = moves;
    }

    /** Fails with {@link InvalidRequestException} if the replica must stay. */
    CompletableFuture<Void> begin(Step.Discard step) {
        GroupId group = step.group();
        Discard present = byGroup.get(group);
        if (present != null && present.question.incarnation().equals(step.incarnation())) {
            return present.result;
        }
        if (!site.replicas().isStored(group)) {
            return CompletableFuture.completedFuture(null);
        }
        Replica replica = site.running(group);
        ClusterId own = replica.status().configuration().clusterId();
        if (!replica.node().incarnation().equals(step.incarnation())) {
            throw new InvalidRequestException(site.keeps(group, "it was created again meanwhile"));
        }
        if (step.cluster().equals(ClusterId.NONE) || !(own.equals(ClusterId.NONE) || own.equals(step.cluster()))) {
            throw new InvalidRequestException(site.keeps(group, "it does not belong to cluster " + step.cluster()));
        }
        Discard discard = new Discard(replica, step);
        Runnable forget = site.reach(step.members());
        byGroup.put(group, discard);
        var unused = discard.result.whenComplete((nothing, failure) -> {
            byGroup.remove(group, discard);
            forget.run();
        });
        site.loop().schedule(own.equals(ClusterId.NONE) ? site.timeouts(TIMEOUTS_OF_AN_ADMISSION) : 0, discard::ask);
        return discard.result;
    }

    /** Keeps a replica that a move asks for. Returns false if it is too late for that. */
    boolean cancel(GroupId group) {
        Discard discard = byGroup.get(group);
        if (discard != null && !discard.isDeleting) {
            discard.result.completeExceptionally(
                    new ConfigurationConflictException(site.keeps(group, "it is the target of a move")));
        }
        return discard == null || !discard.isDeleting;
    }

    void received(Report report) {
        byGroup.values().stream()
                .filter(discard -> discard.question.number() == report.number() && !discard.isDeleting)
                .findAny()
                .ifPresent(discard -> discard.answered(report));
    }

    /** A follower answers for a leader that cannot: its read is confirmed by that leader too. */
    void received(NodeId from, Question question) {
        site.replica(question.group(), question.cluster())
                .filter(replica -> replica.status().isLeader() || site.mayHaveOldLeader(replica.status()))
                .ifPresent(replica -> site.readMembers(
                        replica, confirmed -> confirmed.ifPresent(status -> answer(from, question, status))));
    }

    private void answer(NodeId to, Question question, NodeStatus status) {
        long index = status.configurationIndex();
        boolean replacesLostReplica =
                question.isEmpty() && status.configuration().concerns(to);
        if (replacesLostReplica || status.configuration().isOf(to, question.incarnation())) {
            site.send(to, new Report(question.number(), State.INVALID, index, "it is a member"));
        } else if (!moves.adds(question.incarnation())) {
            site.send(to, new Report(question.number(), State.DONE, index, ""));
        }
    }

    private final class Discard {
        final CompletableFuture<Void> result = new CompletableFuture<>();
        final long begunAt = site.now();
        final Replica replica;
        final Question question;
        final List<Endpoint> members;
        boolean isDeleting;

        Discard(Replica replica, Step.Discard step) {
            this.replica = replica;
            this.question = new Question(
                    site.nonce(),
                    step.group(),
                    step.cluster(),
                    step.incarnation(),
                    replica.status().lastIndex() == 0);
            this.members = step.members();
        }

        void ask() {
            if (result.isDone() || isDeleting) {
                return;
            }
            if (site.isOver(begunAt, Move.MAX_TIMEOUTS_OF_A_CHANGE)) {
                result.completeExceptionally(new UnreachableException(site.keeps(
                        replica.group(),
                        "no leader among " + members
                                + " has confirmed its removal. Repeat this when the group has a leader")));
            } else {
                site.sendToGroup(replica.status(), members, question);
                site.loop().schedule(site.heartbeat(), this::ask);
            }
        }

        void answered(Report report) {
            if (report.state() == State.DONE) {
                isDeleting = true;
                site.delete(replica, report.index(), result);
            } else {
                result.completeExceptionally(new InvalidRequestException(site.keeps(replica.group(), report.reason())));
            }
        }
    }
}
