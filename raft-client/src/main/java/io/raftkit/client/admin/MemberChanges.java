package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftkit.Administration;
import io.raftkit.RaftNode;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.phrases.Causes;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules for changes of single members, and of the leader. A change of members completes with the index of the new
 * configuration.
 *
 * @param view supplies the node status whose configuration a change starts from
 * @param catchUp used if the node is not the leader; completes when {@code view} includes all committed changes
 * @param newIncarnations see {@link RaftNode#newIncarnation}
 */
public record MemberChanges(
        Administration administration,
        Supplier<NodeStatus> view,
        Supplier<CompletableFuture<Long>> catchUp,
        Function<NodeId, Optional<Incarnation>> newIncarnations) {
    /** Makes changes through a local node, which forwards them to the leader. */
    public static MemberChanges at(RaftNode node) {
        return new MemberChanges(node.administration(), node::status, node::readIndex, node::newIncarnation);
    }

    /** Makes changes from a client, which derives the whole configuration from a server's status. */
    public static MemberChanges from(NodeStatus status, Administration administration) {
        return new MemberChanges(administration, () -> status, () -> completedFuture(0L), member -> Optional.empty());
    }

    /** Whether two addresses are equal, without DNS lookups. An empty host and {@code localhost} mean loopback. */
    public static boolean isSameAddress(String one, String other) {
        return normal(one).equals(normal(other));
    }

    private static String normal(String address) {
        return address.toLowerCase(Locale.ROOT).replaceFirst("^(localhost)?:(?=[0-9]+$)", "127.0.0.1:");
    }

    /** Adds a member. Fails if an existing member has the same id or address. */
    public CompletableFuture<Long> add(Member wanted) {
        return change(status -> {
            requireFree(wanted, status.configuration());
            return status.configuration().with(wanted);
        });
    }

    private static void requireFree(Member wanted, Configuration among) {
        for (Endpoint member : among.endpoints()) {
            if (member.id().equals(wanted.id()) || isSameAddress(member.address(), wanted.address())) {
                throw FailureCode.MEMBER_EXISTS.failure(
                        "node " + (member.equals(wanted.endpoint()) ? member.id() : member) + " is already a member");
            }
        }
    }

    /**
     * Takes the next step of a replacement. The first step adds the successor as a learner, which may reuse the old
     * member's address. Once the successor has connected, the second step promotes it and removes the old member, in
     * one change that waits for the successor to catch up. The call changes nothing if the successor has not connected
     * yet or is not a learner, or if the old member is not a voter.
     */
    public CompletableFuture<Long> replace(NodeId old, Endpoint successor) {
        return change(status -> {
            Configuration now = status.configuration();
            if (!now.concerns(old)) {
                throw noMember(old);
            }
            if (old.equals(successor.id())) {
                throw FailureCode.INVALID.failure("node " + old + " cannot replace itself: readmit it instead");
            }
            Member known = now.member(successor.id()).orElse(null);
            if (known == null || !isSameAddress(known.address(), successor.address())) {
                Member learner = Member.joining(successor, Suffrage.LEARNER);
                requireFree(learner, now.without(old));
                return now.with(learner);
            }
            boolean isDue = now.isVoter(old)
                    && known.suffrage() == Suffrage.LEARNER
                    && !known.incarnation().equals(Incarnation.UNKNOWN);
            return isDue ? now.without(old).with(known.with(Suffrage.VOTER)) : now;
        });
    }

    public CompletableFuture<Long> remove(NodeId id) {
        return change(status -> {
            if (!status.configuration().concerns(id)) {
                throw noMember(id);
            }
            return status.configuration().without(id);
        });
    }

    /**
     * Re-adds a member that has lost its data. A voter becomes a learner, because its votes and acknowledged entries
     * are lost too.
     */
    public CompletableFuture<Long> readmit(NodeId id) {
        return change(status -> {
            if (!status.isLeader()) { // only the leader has seen the new incarnation
                throw new NotLeaderException(status.id(), status.leader());
            }
            Member member = status.configuration().member(id).orElseThrow(() -> noMember(id));
            Incarnation now = newIncarnations.apply(id).orElse(null);
            if (now == null) {
                throw FailureCode.NOT_LOST.failure("this leader has not seen node " + id
                        + " without its data: start that node, and try again in a few seconds");
            }
            if (member.incarnation().equals(now)) {
                throw FailureCode.NOT_LOST.failure("node " + id + " was re-added before");
            }
            Suffrage suffrage = member.isVoter() ? Suffrage.LEARNER : member.suffrage();
            return status.configuration().with(member.with(now).with(suffrage));
        });
    }

    /** Transfers leadership; without a target, to the most suitable voter. */
    public CompletableFuture<Void> transfer(@Nullable NodeId target) {
        NodeStatus status = view.get();
        if (status.leader() == null) {
            return failedFuture(new NotLeaderException(status.id(), null));
        }
        return target == null ? administration.transferLeadership() : administration.transferLeadership(target);
    }

    static RaftException noMember(NodeId id) {
        return FailureCode.NO_MEMBER.failure("node " + id + " is not a member");
    }

    private CompletableFuture<Long> change(Function<NodeStatus, Configuration> rule) {
        return latest().thenCompose(status -> {
            if (status.leader() == null) {
                throw new NotLeaderException(status.id(), null);
            }
            return administration
                    .changeMembership(rule.apply(status), status.configurationIndex())
                    .exceptionallyCompose(failure -> failedFuture(explained(status, failure)));
        });
    }

    private CompletableFuture<NodeStatus> latest() {
        NodeStatus status = view.get();
        if (status.leader() == null || status.isLeader()) {
            return completedFuture(status);
        }
        return catchUp.get()
                .exceptionally(failure -> 0L) // safe: the leader refuses a change based on a stale configuration
                .completeOnTimeout(0L, 1, TimeUnit.SECONDS)
                .thenApply(index -> view.get());
    }

    /**
     * Reports an unknown outcome as {@link FailureCode#UNDER_WAY} if this follower sees that the leader of the same
     * term has started to change the configuration.
     */
    private Throwable explained(NodeStatus before, Throwable failure) {
        NodeStatus now = view.get();
        boolean isUnderWay = Causes.of(failure) instanceof OutcomeUnknownException
                && !before.isLeader()
                && now.term() == before.term()
                && now.configurationIndex() > before.configurationIndex();
        return isUnderWay ? FailureCode.UNDER_WAY.failure("the change is not complete yet, and continues") : failure;
    }
}
