package io.raftkit.consensus;

import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the changes that a leader makes by its {@link MemberPolicy} (ADR 0059). A spare is a learner that is not
 * promoted because the cluster has enough voters. With three voters to keep:
 *
 * <pre>
 *   n1 n2 n3, learner n4  ── n3 is silent ──▶  (n1 n2 n4)+(n1 n2 n3)  ──▶  n1 n2 n4, learner n3
 * </pre>
 *
 * <p>The voters that answer are a majority of both halves, so a swap completes even if the spare fails meanwhile.
 */
final class Spares {
    private static final Duration KEEP_SILENT_SPARE = Duration.ofDays(1);

    private final Server server;
    private final Followers followers;
    private final MemberPolicy policy;
    private final FailureDetector failureDetector;

    Spares(Server server, Followers followers) {
        this.server = server;
        this.followers = followers;
        this.policy = server.settings.memberPolicy();
        this.failureDetector = new FailureDetector(server, followers);
    }

    /** See {@link FailureDetector#count}. */
    void countSilence(long dueAt) {
        if (keepsVoters() || !policy.removeAfter().isZero()) {
            failureDetector.count(dueAt);
        }
    }

    /** The configuration that should follow the current one; an equal one if no change is due. */
    Configuration next(Predicate<Member> hasCaughtUp) {
        Configuration current = server.configuration();
        List<Member> ready = candidates(0);
        ready.removeIf(hasCaughtUp.negate());
        Configuration next = current;
        if (ready.isEmpty()) {
            for (Member member : gone(0)) {
                next = next.without(member.id());
            }
        } else if (freePlaces() > 0) {
            for (Member learner : ready.subList(0, Math.min(freePlaces(), ready.size()))) {
                next = next.with(learner.with(Suffrage.VOTER));
            }
        } else if (server.quorum().holds(followers::isWorking)) {
            next = next.with(silentVoters(0).getFirst().with(Suffrage.LEARNER));
            next = next.with(ready.getFirst().with(Suffrage.VOTER));
        }
        return next;
    }

    /**
     * Whether the number of voters is limited and the member is not due for promotion. A spare must pass a new catch-up
     * check when it is needed.
     */
    boolean isInReserve(NodeId id) {
        return keepsVoters()
                && candidates(0).stream().noneMatch(member -> member.id().equals(id));
    }

    /**
     * Whether the group may become quiet. If a promotion or removal could become due while the group is quiet, it stays
     * awake, so that each heartbeat gives the unresponsive member a chance to answer.
     */
    boolean isIdle() {
        long ahead = server.quiescence.longestRest();
        return candidates(ahead).stream().noneMatch(member -> followers.isAlive(member.id()))
                && gone(ahead).isEmpty();
    }

    private boolean keepsVoters() {
        return policy.keepVoters() > 0;
    }

    private int freePlaces() {
        return policy.freePlaces(server.configuration());
    }

    /** The learners that may get a vote once they have caught up. */
    private List<Member> candidates(long ahead) {
        if (!keepsVoters()) {
            return members(Spares::isLearner);
        }
        boolean areNeeded = freePlaces() > 0 || !silentVoters(ahead).isEmpty();
        return members(member ->
                areNeeded && isLearner(member) && followers.isWorking(member.id()) && !followers.isBehind(member.id()));
    }

    private List<Member> silentVoters(long ahead) {
        return members(
                member -> member.isVoter() && failureDetector.reaches(member.id(), policy.replaceAfter(), ahead));
    }

    /** The unresponsive non-voters that are due for removal within {@code ahead} nanoseconds. */
    private List<Member> gone(long ahead) {
        Configuration current = server.configuration();
        if (!policy.removeAfter().isZero()) {
            return members(member -> policy.isDispensable(member, current)
                    && failureDetector.reaches(member.id(), policy.removeAfter(), ahead));
        }
        List<Member> silent = members(member ->
                policy.isSpare(member, current) && failureDetector.reaches(member.id(), policy.replaceAfter(), ahead));
        return members(spare -> silent.contains(spare)
                && (holdsBackVersion(spare, silent) || failureDetector.reaches(spare.id(), KEEP_SILENT_SPARE, ahead)));
    }

    /**
     * Whether only unresponsive spares, including this one, block an upgrade. A spare that has never connected does not
     * count, so that it has time to start.
     */
    private boolean holdsBackVersion(Member spare, List<Member> silent) {
        List<NodeId> ids = silent.stream().map(Member::id).toList();
        Levels ofOthers = followers.understoodBy(id -> !ids.contains(id));
        List<NodeId> awaited = server.levels.awaited();
        boolean holdsBackDeclaration = awaited.contains(spare.id()) && ids.containsAll(awaited);
        return !spare.incarnation().equals(Incarnation.UNKNOWN)
                && (holdsBackDeclaration
                        || !followers.understoodBy(spare.id()::equals).covers(ofOthers));
    }

    private static boolean isLearner(Member member) {
        return member.suffrage() == Suffrage.LEARNER;
    }

    private List<Member> members(Predicate<Member> condition) {
        List<Member> found = new ArrayList<>();
        for (Member member : server.configuration().members()) { // not a stream: called at each heartbeat of each group
            if (condition.test(member)) {
                found.add(member);
            }
        }
        return found;
    }
}
