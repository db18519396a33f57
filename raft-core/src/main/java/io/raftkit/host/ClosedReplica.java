package io.raftkit.host;

import io.raftkit.damage.FileTree;
import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.runtime.startup.MarkedLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Access to the stores of a replica whose node is closed. The node cannot be started during the access. */
public final class ClosedReplica {
    private static final Log LOG = Log.of(ClosedReplica.class);
    private static final int BATCH_BYTES = 4 << 20;

    private final HostSettings settings;
    private final HostPorts ports;
    private final ReplicaOpener opener;
    private final Replica replica;

    ClosedReplica(HostSettings settings, HostPorts ports, ReplicaOpener opener, Replica replica) {
        this.settings = settings;
        this.ports = ports;
        this.opener = opener;
        this.replica = replica;
    }

    /**
     * Opens the log that {@code plan} specifies. Its {@code recover} fails if it is not the log that the closed node
     * used.
     */
    public LogStore log(GroupPlan plan) {
        return new MarkedLog(opener.log(plan), found -> {
            if (!found.incarnation().equals(replica.node().incarnation())) {
                throw new StorageException("groups(..) of " + settings + " does not give group " + replica.group()
                        + " the log with which it ran: set the same log(..) in groups(..)");
            }
            return found.incarnation();
        });
    }

    /** Opens the group's snapshot store; null if it has none. */
    public @Nullable SnapshotStore snapshots(GroupPlan plan) {
        return opener.snapshots(plan);
    }

    /**
     * Passes the state machine of {@code plan} to {@code use}. The {@link GroupPlan} can still start a node afterwards.
     */
    public void withStateMachine(GroupPlan plan, Consumer<StateMachine> use) {
        StateMachine machine = opener.stateMachine(plan);
        try {
            use.accept(machine);
        } finally {
            opener.closeStateMachine(ReplicaOpener.owned(plan, machine));
        }
    }

    /**
     * Copies the latest snapshot and the log to a new host directory that contains only this group. The directory gets
     * its final name only when the copy is complete. The copy uses the default stores. A host that is only in memory
     * keeps nothing.
     */
    public void copyAside(GroupPlan plan) {
        HostDirectory directory = ports.directory();
        try (ThreadEventLoops loops = new ThreadEventLoops();
                LogStore log = log(plan);
                SnapshotStore snapshots = snapshots(plan)) {
            if (directory != null) {
                Path aside = directory.setAside(replica.group(), replica.node().incarnation());
                Path draft = aside.resolveSibling(aside.getFileName() + ".new");
                FileTree.delete(draft);
                if (Files.exists(aside)) { // an outdated copy, left by a crash before the replica's removal
                    DurableFiles.rename(aside, draft);
                    FileTree.delete(draft);
                }
                try {
                    DurableFiles.createDirectories(draft);
                    copy(log, snapshots, new HostDirectory(draft), loops.open("set-aside"));
                    DurableFiles.rename(draft, aside);
                } finally {
                    FileTree.delete(draft);
                }
                LOG.warn("{} keeps its superseded replica of group {} in {}", settings, replica.group(), aside);
            } else if (log.isDurable()) {
                throw new StorageException(settings + " has no directory(..) in which to keep its replica of group "
                        + replica.group() + ": save its stores yourself, and remove the replica");
            }
        } catch (IOException | UncheckedIOException | CompletionException e) {
            throw new StorageException(
                    settings + " cannot copy its replica of group " + replica.group() + ", and keeps it: " + e, e);
        }
    }

    private void copy(LogStore log, @Nullable SnapshotStore snapshots, HostDirectory target, EventLoop disk)
            throws IOException {
        GroupId group = replica.group();
        CompletableFuture<Void> full = new CompletableFuture<>();
        DiskListener listener = new DiskListener() {
            @Override
            public void full() {
                full.completeExceptionally(new IOException("the disk is full"));
            }
        };
        Consumer<CompletionStage<Void>> await = write ->
                CompletableFuture.anyOf(write.toCompletableFuture(), full).join();
        LogStore.Context context = new LogStore.Context(group, settings.id(), disk);
        RecoveredLog found = log.recover(context);
        try (SharedLog shared = target.logForCopy()) {
            Incarnation ofLog = shared.recover(
                    new SharedLog.Context(settings.deployment(), settings.id(), disk, listener, settings.newRandom()));
            target.adopt(settings, ofLog, Map.of());
            Incarnation created = shared.create(group);
            long covered = snapshots == null ? 0 : copyLatest(snapshots, target, created);
            if (covered < found.base().index()) {
                throw new IOException(
                        "its log begins after entry " + found.base() + ", and no snapshot covers that entry");
            }
            try (LogStore copy = new MarkedLog(shared.open(group), empty -> found.incarnation())) {
                copy.recover(context);
                await.accept(copy.write(new LogWrite(found.hardState(), LogWrite.NO_TRUNCATION, List.of())));
                await.accept(copy.reset(found.base()));
                long copied = found.base().index();
                while (copied < found.lastIndex()) {
                    List<LogEntry> entries = log.read(copied, found.lastIndex(), BATCH_BYTES);
                    await.accept(copy.write(LogWrite.append(entries)));
                    copied = entries.getLast().index();
                }
            }
        }
    }

    /** Copies the latest snapshot, and returns the last index that it covers; 0 if there is no snapshot. */
    private long copyLatest(SnapshotStore source, HostDirectory target, Incarnation created) throws IOException {
        source.claim(replica.group(), settings.id());
        Snapshot latest = source.latest().orElse(null);
        if (latest == null) {
            return 0;
        }
        try (SnapshotStore copy = target.snapshotStores().apply(replica.group(), created)) {
            copy.claim(replica.group(), settings.id());
            copy.recordIncarnation(replica.node().incarnation());
            try (SnapshotStream stream = new SnapshotStream(latest, source.open(latest));
                    SnapshotStore.Writer writer = copy.begin(latest.metadata())) {
                return stream.copyTo(writer, done -> {}).index();
            }
        }
    }
}
