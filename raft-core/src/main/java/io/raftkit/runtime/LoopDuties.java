package io.raftkit.runtime;

import io.raftkit.consensus.RaftCore;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.health.Gauges;
import io.raftkit.runtime.node.GroupWatch;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.QuietTime;
import io.raftkit.runtime.repair.StateRebuild;
import io.raftkit.runtime.replication.Replicator;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;

/** The work of the {@link RaftLoop} that no effect asks for: before and after each turn, and at each tick. */
@NodeScope
final class LoopDuties {
    private final RaftCore core;
    private final PublishedStatus status;
    private final LeaderFitness fitness;
    private final Inbox inbox;
    private final NodeLog log;
    private final Applier applier;
    private final Replicator replicator;
    private final Gauges gauges;
    private final Rollout rollout;
    private final StateRebuild rebuild;
    private final QuietTime quiet;
    private final GroupWatch watch;
    private final EventLoop raft;

    @Inject
    LoopDuties(
            RaftCore core,
            PublishedStatus status,
            LeaderFitness fitness,
            Inbox inbox,
            NodeLog log,
            Applier applier,
            Replicator replicator,
            Gauges gauges,
            Rollout rollout,
            StateRebuild rebuild,
            QuietTime quiet,
            HostServices hosting,
            NodeLoops loops) {
        this.core = core;
        this.status = status;
        this.fitness = fitness;
        this.inbox = inbox;
        this.log = log;
        this.applier = applier;
        this.replicator = replicator;
        this.gauges = gauges;
        this.rollout = rollout;
        this.rebuild = rebuild;
        this.quiet = quiet;
        this.watch = hosting.watch();
        this.raft = loops.raft();
    }

    void beforeInputs() {
        if (quiet.isQuiet()) {
            gauges.unchangedUntil(raft.nanoTime(), status.ofLastTurn().lastIndex());
        }
    }

    void onTick() {
        gauges.measure(core, raft.nanoTime());
        core.awaitDeclarations(rollout.awaitedByLeader(core.status(0)));
        rebuild.repairDamage();
    }

    void afterInputs() {
        log.dropFromHeap(Math.min(applier.lastApplied(), replicator.acknowledgedByActiveFollowers()));
        status.publish();
        NodeStatus latest = status.ofLastTurn();
        fitness.update(latest, raft.nanoTime());
        inbox.replicating(latest.isLeader() && latest.commitIndex() < latest.lastIndex());
        watch.writing(core.isWriting());
        if (core.isQuiet()) {
            gauges.measure(core, raft.nanoTime());
            core.awaitDeclarations(rollout.awaitedByLeader(core.status(0)));
        }
    }
}
