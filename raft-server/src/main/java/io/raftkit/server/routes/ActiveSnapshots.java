package io.raftkit.server.routes;

import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotProgress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The snapshots that this node is taking, sending or receiving. One without progress for 5 s is not listed. */
public final class ActiveSnapshots {
    private static final long STALL_NANOS = 5_000_000_000L;

    private record Transfer(
            SnapshotProgress.Activity activity, @Nullable NodeId peer) {}

    private record Seen(SnapshotProgress progress, long at) {}

    private final Map<Transfer, Seen> latest = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    public ActiveSnapshots(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public void progressed(SnapshotProgress progress) {
        boolean isDone = progress.activity() != SnapshotProgress.Activity.TAKING
                && progress.doneBytes() == progress.totalBytes();
        // Only outgoing transfers are tracked per peer, because one incoming snapshot may come from several members,
        // one after the other.
        NodeId peer = progress.activity() == SnapshotProgress.Activity.SENDING ? progress.peer() : null;
        Transfer transfer = new Transfer(progress.activity(), peer);
        if (isDone) {
            latest.remove(transfer);
        } else {
            latest.put(transfer, new Seen(progress, nanoTime.getAsLong()));
        }
    }

    public List<SnapshotProgress> list() {
        long now = nanoTime.getAsLong();
        latest.values().removeIf(seen -> now - seen.at() > STALL_NANOS);
        return latest.values().stream()
                .map(Seen::progress)
                .sorted(Comparator.comparing(SnapshotProgress::activity)
                        .thenComparing(progress -> String.valueOf(progress.peer())))
                .toList();
    }
}
