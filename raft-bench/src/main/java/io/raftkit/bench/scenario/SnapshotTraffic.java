package io.raftkit.bench.scenario;

import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.spi.NodeListener;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the snapshot bytes that the nodes of a cluster send and receive. */
final class SnapshotTraffic {
    private final AtomicLong sent = new AtomicLong();
    private volatile long received;
    private volatile long receivingSince;
    private volatile @Nullable NodeId sender;

    /** Gives a node its settings, and a listener that counts its snapshot bytes. */
    void watch(NodeId id, RaftNodeBuilder node, RaftConfig config) {
        node.config(config).listener(new NodeListener() {
            @Override
            public void snapshotProgress(SnapshotProgress progress) {
                if (progress.activity() == SnapshotProgress.Activity.SENDING) {
                    sent.addAndGet(Math.min(config.snapshotChunkBytes(), progress.doneBytes()));
                    sender = id;
                } else if (progress.activity() == SnapshotProgress.Activity.RECEIVING) {
                    if (received == 0) {
                        receivingSince = System.nanoTime();
                    }
                    received = progress.doneBytes();
                }
            }
        });
    }

    void reset() {
        sent.set(0);
        received = 0;
    }

    /** When the first snapshot chunk arrived after {@link #reset}, a time of {@link System#nanoTime}. */
    long receivingSince() {
        return receivingSince;
    }

    long receivedBytes() {
        return received;
    }

    long sentBytes() {
        return sent.get();
    }

    /** The node that has sent the latest snapshot chunk. */
    NodeId sender() {
        return Objects.requireNonNull(sender, "no node has sent a snapshot");
    }
}
