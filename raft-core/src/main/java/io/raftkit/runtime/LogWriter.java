package io.raftkit.runtime;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.RaftCore;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.health.Gauges;
import io.raftkit.runtime.health.ServiceProbe;
import io.raftkit.runtime.node.DiskPolicy;
import io.raftkit.runtime.node.GroupWatch;
import io.raftkit.runtime.node.HeapBytes;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NodeObserver.Stage;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Performs the effects that change the log, and reports each write to the core when it is durable or has failed.
 *
 * <p>A failure bypasses the inbox, because the core must see it just before the node stops. The effects of that
 * last step go to the parameter {@code perform}.
 */
@NodeScope
final class LogWriter {
    private final NodeLog log;
    private final Inbox inbox;
    private final Gauges gauges;
    private final DiskPolicy disk;
    private final ServiceProbe probe;
    private final Measurements measurements;
    private final Transitions transitions;
    private final RaftCore core;
    private final Lifecycle lifecycle;
    private final GroupWatch watch;
    private final EventLoop raft;

    @Inject
    LogWriter(
            NodeLog log,
            Inbox inbox,
            Gauges gauges,
            DiskPolicy disk,
            ServiceProbe probe,
            Measurements measurements,
            Transitions transitions,
            RaftCore core,
            Lifecycle lifecycle,
            HostServices hosting,
            NodeLoops loops) {
        this.log = log;
        this.inbox = inbox;
        this.gauges = gauges;
        this.disk = disk;
        this.probe = probe;
        this.measurements = measurements;
        this.transitions = transitions;
        this.core = core;
        this.lifecycle = lifecycle;
        this.watch = hosting.watch();
        this.raft = loops.raft();
    }

    void persist(Effect.Persist effect, Consumer<List<Effect>> perform) {
        gauges.appended(effect.entries());
        disk.appended(LogEntry.sizeBytes(effect.entries()));
        CompletionStage<Void> write = log.write(effect);
        reportWhenDurable(
                measurements.isObserved() ? measured(write, effect.entries()) : write,
                effect.sequence(),
                HeapBytes.of(effect.entries()),
                perform);
    }

    void resetLog(Effect.ResetLog effect, Consumer<List<Effect>> perform) {
        reportWhenDurable(log.reset(effect.lastIncluded()), effect.sequence(), 0, perform);
    }

    void compact(Effect.Compact effect) {
        log.compact(effect.upTo());
    }

    /**
     * Whether pending writes may take the space that the snapshot store would free to receive this snapshot. No
     * snapshot would then fit, and the log could never be compacted.
     */
    boolean competesWith(Snapshot offered) {
        return disk.isTightFor(offered.sizeBytes()) && !log.areAllWritesDurable();
    }

    /**
     * Follows the store after each turn: its repair, and its syncs. A slow store syncs many times before a long write is
     * complete.
     */
    void followStore() {
        disk.followRepair(core);
        if (disk.takeSync()) {
            core.logProgressed();
            probe.logProgressed();
            watch.written();
        }
    }

    private void reportWhenDurable(
            CompletionStage<Void> write, long sequence, long bytes, Consumer<List<Effect>> perform) {
        inbox.writing(bytes);
        probe.writing(sequence);
        var _ = write.whenComplete((done, failure) -> {
            inbox.writing(-bytes);
            if (failure == null) {
                inbox.persisted(sequence);
                probe.written(sequence);
                watch.written();
            } else {
                writeFailed(failure, perform);
            }
        });
    }

    /** Tells the core that a log write has failed, so that a leader can transfer leadership. Then fails the node. */
    private void writeFailed(Throwable failure, Consumer<List<Effect>> perform) {
        raft.execute(lifecycle.guard(() -> {
            perform.accept(core.step(new Input.WriteFailed(), raft.clocks()));
            lifecycle.fail(failure);
        }));
    }

    private CompletionStage<Void> measured(CompletionStage<Void> write, List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return write;
        }
        long begun = raft.nanoTime();
        boolean isLeader = transitions.lastChange().isLeader();
        long bytes = LogEntry.sizeBytes(entries);
        measurements.report(each -> each.appended(entries.size(), bytes));
        return write.thenRun(() -> {
            long nanos = raft.nanoTime() - begun;
            if (isLeader) {
                measurements.report(each ->
                        each.passed(Stage.LEADER_DISK, transitions.lastChange().id(), nanos));
            }
        });
    }
}
