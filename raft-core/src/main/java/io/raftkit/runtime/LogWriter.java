package io.raftkit.runtime;

import io.raftkit.consensus.Effect;
import io.raftkit.model.LogEntry;
import io.raftkit.runtime.health.Gauges;
import io.raftkit.runtime.health.ServiceProbe;
import io.raftkit.runtime.node.GroupWatch;
import io.raftkit.runtime.node.HeapBytes;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NodeObserver.Stage;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Performs the effects that change the log, and reports each write to the core when it is durable or has failed.
 *
 * <p>A failure bypasses the inbox, because the core must see it just before the node stops. So this class calls back
 * the {@link RaftLoop}, which depends on it.
 */
@NodeScope
final class LogWriter {
    private final NodeLog log;
    private final Inbox inbox;
    private final Gauges gauges;
    private final ServiceProbe probe;
    private final Measurements measurements;
    private final Transitions transitions;
    private final Provider<RaftLoop> raftLoop;
    private final GroupWatch watch;
    private final EventLoop raft;

    @Inject
    LogWriter(
            NodeLog log,
            Inbox inbox,
            Gauges gauges,
            ServiceProbe probe,
            Measurements measurements,
            Transitions transitions,
            Provider<RaftLoop> raftLoop,
            HostServices hosting,
            NodeLoops loops) {
        this.log = log;
        this.inbox = inbox;
        this.gauges = gauges;
        this.probe = probe;
        this.measurements = measurements;
        this.transitions = transitions;
        this.raftLoop = raftLoop;
        this.watch = hosting.watch();
        this.raft = loops.raft();
    }

    void persist(Effect.Persist effect) {
        gauges.appended(effect.entries());
        CompletionStage<Void> write = log.write(effect);
        reportWhenDurable(
                measurements.isObserved() ? measured(write, effect.entries()) : write,
                effect.sequence(),
                HeapBytes.of(effect.entries()));
    }

    void resetLog(Effect.ResetLog effect) {
        reportWhenDurable(log.reset(effect.lastIncluded()), effect.sequence(), 0);
    }

    void compact(Effect.Compact effect) {
        log.compact(effect.upTo());
    }

    private void reportWhenDurable(CompletionStage<Void> write, long sequence, long bytes) {
        inbox.writing(bytes);
        probe.writing(sequence);
        var unused = write.whenComplete((done, failure) -> {
            inbox.writing(-bytes);
            if (failure == null) {
                inbox.persisted(sequence);
                probe.written(sequence);
                watch.written();
            } else {
                raftLoop.get().writeFailed(failure);
            }
        });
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
