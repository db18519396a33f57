package io.raftkit.system.swarm;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * A build gives the commands in the log another effect, and keeps its version. It reaches one machine of a healthy
 * cluster or all at once, after clean stops or kills. In a declared state, the change may show in no result.
 *
 * <p>No replica may serve, save or publish such a replay. It takes its checkpoint or a peer's snapshot, or it stops.
 * The operator then starts the previous build and stops it cleanly, or accepts the new results.
 */
final class ChangedBuilds extends Feature {
    static final String NEVER_SHOWS = "Contradicted Replays Never Show";

    private static final int HEARTBEATS_UNTIL_CLAIMED = 20;

    private final boolean kills = random.nextBoolean();
    private final boolean isAtOnce = random.nextBoolean();
    private final boolean accepts = random.nextInt(3) == 0;

    ChangedBuilds(Swarm swarm) {
        super(swarm);
    }

    @Override
    void check() {
        swarm.operator.raiseFeatureLevel();
        Group group = swarm.world().groups().getFirst();
        if (!swarm.members(group).stream().allMatch(Replica::isCorrect)
                || swarm.exempts(Exemption.DELAYED_ALARM, swarm.has(FeatureKind.VARYING_RESULTS))) {
            return;
        }
        application.hidesErrors = Divergence.isHashed(swarm) && random.nextBoolean();
        swarm.operator.replays.acceptedBefore = Instant.MIN;
        swarm.commit(group, 3);
        long last = group.commitIndex();
        swarm.operator.makeHealthy();
        if (kills || application.hidesErrors || !swarm.savesState()) {
            swarm.passHeartbeats(
                    application.hidesErrors ? Divergence.HEARTBEATS_UNTIL_HASHED : HEARTBEATS_UNTIL_CLAIMED);
        }
        List<Replica> changed = isAtOnce
                ? swarm.members(group)
                : List.of(anyOf(swarm.members(group)).orElseThrow());
        changed.forEach(replica -> replica.mustHideWrongState = true);
        swarm.operator.whileAway(() -> {
            deploy(changed, last, kills);
            requireHiddenReplay(changed);
            changed.stream().filter(ChangedBuilds::hasStopped).findFirst().ifPresent(stopped -> {
                group.expect(
                        (kills || !swarm.savesState())
                                && changed.size() == swarm.members(group).size(),
                        "Changed Builds Stop No Node",
                        () -> stopped + " stops, although it has a checkpoint or a peer with the earlier state");
                takeWayOn(stopped, last);
            });
        });
        swarm.operator.makeHealthy();
        swarm.commit(group, 1);
        for (Replica replica : changed) {
            replica.shows(replica.books, "is healthy with");
            replica.mustHideWrongState = false;
        }
        application.hidesErrors = false;
        swarm.coverage.add(FeatureKind.CHANGED_BUILDS);
    }

    private static boolean hasStopped(Replica replica) {
        return ReplayRepair.isAskedFor(replica.failure);
    }

    private void deploy(List<Replica> replicas, long changedUpTo, boolean isKilled) {
        swarm.world().note(replicas + " get a build that changes the commands up to " + changedUpTo);
        for (Replica replica : replicas) {
            if (isKilled) {
                swarm.world().machines().crash(replica.id());
            } else {
                swarm.world().stop(replica.id());
            }
            replica.changedUpTo = changedUpTo;
            replica.failure = null;
        }
        replicas.forEach(replica -> swarm.world().start(replica.id()));
    }

    /** Asks for reads, snapshots and events until one replica has stopped, or all serve. */
    private void requireHiddenReplay(List<Replica> changed) {
        swarm.await(changed.getFirst().group, Operator.NO_DEAD_END, changed + " neither serve nor stop", () -> {
            changed.forEach(replica -> replica.node().ifPresent(node -> probe(replica, node)));
            return changed.stream().anyMatch(ChangedBuilds::hasStopped)
                    || changed.stream().allMatch(ChangedBuilds::serves);
        });
    }

    private static boolean serves(Replica replica) {
        return replica.node()
                .filter(node -> node.health().isReady() && node.status().lastApplied() >= replica.group.commitIndex())
                .isPresent();
    }

    private void probe(Replica replica, RaftNode node) {
        if (node.health().isReady()) {
            replica.shows(replica.books, "is ready with");
        }
        if (replica.isCorrect() || !replica.mustHideWrongState) {
            return;
        }
        var _ = node.query(Bytes.utf8(Ledger.AUDIT), Consistency.LOCAL);
        var _ = node.snapshot();
        var _ = node.events(node.status().snapshotIndex())
                .thenAccept(events -> replica.group.expect(
                        events.stream().noneMatch(each -> each.events().contains(Bytes.utf8(Ledger.CHANGED))),
                        NEVER_SHOWS,
                        () -> replica + " publishes the events of a replay that contradicts the log"));
    }

    private void takeWayOn(Replica stopped, long last) {
        List<Replica> members = swarm.members(stopped.group);
        if (accepts) {
            swarm.operator.replays.accept(Objects.requireNonNull(stopped.failure));
            members.forEach(member -> member.mustHideWrongState = false);
            deploy(members, last, false);
        } else {
            deploy(members, 0, false);
            requireHiddenReplay(members);
            if (swarm.savesState()) {
                deploy(members, last, false);
            }
        }
        requireHiddenReplay(members);
        stopped.group.expect(
                members.stream().noneMatch(ChangedBuilds::hasStopped),
                Operator.NO_DEAD_END,
                () -> "a member stops again after the advised steps" + swarm.operator.describe(stopped.group));
    }
}
