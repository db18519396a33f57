package io.raftkit.host.placement;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.model.Configuration;
import io.raftkit.model.DrainProgress;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.phrases.Log;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves all replicas of a host to other hosts, a few at a time. A replica that one target refuses is offered to the
 * next target. A move that fails otherwise does not stop the others.
 */
final class Drain {
    private static final Log LOG = Log.of(Drain.class);
    private static final int MOVES_AT_A_TIME = 8;
    private static final int MAX_NAMED = 10;

    private final PlacementContext context;
    private final Moves moves;
    private final List<Endpoint> targets;
    private final Consumer<DrainProgress> listener;
    private final CompletableFuture<Void> result;
    private final Queue<GroupId> waiting;
    private final int total;

    /**
     * Target hosts that did not answer during a move of this drain. Waiting for them again for each group would take
     * hours.
     */
    private final Set<NodeId> silent = new HashSet<>();

    /** For each group, the targets that have refused it, with their reasons. */
    private final Map<GroupId, Map<NodeId, String>> refusals = new HashMap<>();

    private final Queue<DrainProgress> unreported = new ArrayDeque<>();
    private @Nullable Throwable firstFailure;
    private int underWay;
    private int moved;
    private boolean isReporting;

    /**
     * Prepares a drain.
     *
     * @param result completed on the placement loop; if someone else completes it, no further move begins
     */
    Drain(
            PlacementContext context,
            Moves moves,
            List<Endpoint> targets,
            Consumer<DrainProgress> listener,
            CompletableFuture<Void> result) {
        this.context = context;
        this.moves = moves;
        this.targets = targets;
        this.listener = listener;
        this.result = result;
        this.waiting = new ArrayDeque<>(context.replicas().stored());
        this.total = waiting.size();
    }

    void proceed() {
        while (underWay < MOVES_AT_A_TIME && !waiting.isEmpty() && !result.isDone()) {
            begin(waiting.remove());
        }
        if (!isReporting && !unreported.isEmpty()) {
            report(unreported.remove());
        }
        if (underWay == 0 && !isReporting && !result.isDone()) {
            finish();
        }
    }

    private void begin(GroupId group) {
        try {
            Move move = moves.depart(group, choose(group), false);
            underWay++;
            var _ = move.result()
                    .whenComplete((nothing, failure) -> context.loop().execute(() -> ended(group, move, failure)));
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /**
     * Chooses the target for a group's replica, preferring the target of an unfinished move. Otherwise targets that
     * were unresponsive come last, and the rest are ranked by a hash of the group and host names, so that a repeated
     * drain picks the same target and reuses any empty replica there. An outgoing voter counts as already replaced,
     * because after a restart this host may again see a joint configuration that has in fact ended.
     */
    private Endpoint choose(GroupId group) {
        Configuration members = context.running(group).node().monitor().status().configuration();
        boolean isReplaced = members.member(context.settings().id()).isEmpty();
        Map<NodeId, String> refused = refusals.getOrDefault(group, Map.of());
        List<Endpoint> ranked = targets.stream()
                .filter(target -> !refused.containsKey(target.id()))
                .sorted(Comparator.comparing((Endpoint target) -> moves.wasSilent(target.id()))
                        .thenComparingLong(target -> rank(group, target.id())))
                .toList();
        Optional<Endpoint> begun = ranked.stream()
                .filter(target -> members.member(target.id())
                        .map(Member::suffrage)
                        .filter(suffrage -> isReplaced || suffrage == Suffrage.OBSERVER)
                        .isPresent())
                .findFirst();
        return begun.or(() -> ranked.stream()
                        .filter(target -> members.member(target.id()).isEmpty() && !silent.contains(target.id()))
                        .findFirst())
                .filter(target -> isReplaced || !silent.contains(target.id()))
                .orElseThrow(() -> new InvalidRequestException(
                        !refused.isEmpty()
                                ? String.join("; ", refused.values())
                                : "group " + group + " has no target: each of " + targets
                                        + " is a member of it already, or does not answer"));
    }

    private static long rank(GroupId group, NodeId target) {
        long names = ((long) group.value().hashCode() << Integer.SIZE)
                + target.value().hashCode();
        return new SplittableRandom(names).nextLong();
    }

    private void ended(GroupId group, Move move, @Nullable Throwable failure) {
        underWay--;
        if (failure == null) {
            unreported.add(new DrainProgress(group, move.target().id(), ++moved, total));
        } else if (move.hasEnded(PlacementMessage.State.REFUSED)) {
            refusals.computeIfAbsent(group, any -> new TreeMap<>())
                    .put(move.target().id(), String.valueOf(failure.getMessage()));
            waiting.add(group);
        } else {
            failed(failure);
        }
        if (move.hasEnded(PlacementMessage.State.SILENT)) {
            silent.add(move.target().id());
        }
        proceed();
    }

    private void failed(Throwable failure) {
        firstFailure = firstFailure == null ? failure : firstFailure;
    }

    /** Calls the progress listener, one call at a time and off the placement loop, because the listener may block. */
    private void report(DrainProgress progress) {
        isReporting = true;
        context.loop().executeApart(() -> {
            try {
                listener.accept(progress);
            } catch (RuntimeException e) {
                LOG.warn(
                        "the progress listener for the drain of {} has failed; the drain continues",
                        context.settings(),
                        e);
            } finally {
                context.loop().execute(() -> {
                    isReporting = false;
                    proceed();
                });
            }
        });
    }

    private void finish() {
        Set<GroupId> left = context.replicas().stored();
        if (left.isEmpty()) {
            result.complete(null);
            return;
        }
        String names = left.stream().limit(MAX_NAMED).map(GroupId::value).collect(Collectors.joining(", "));
        String why = firstFailure == null
                ? "They were created meanwhile"
                : "The first failure: " + firstFailure.getMessage();
        if (!silent.isEmpty()) {
            why += ". If one of " + new TreeSet<>(silent) + " is dead, leave it out of the targets";
        }
        result.completeExceptionally(new OutcomeUnknownException(context.settings() + " has moved " + moved
                + " replicas and still has " + left.size() + " (" + names + (left.size() > MAX_NAMED ? ", ..." : "")
                + "); repeat the drain to continue. " + why));
    }
}
