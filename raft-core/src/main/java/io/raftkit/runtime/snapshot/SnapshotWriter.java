package io.raftkit.runtime.snapshot;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.FileLinks;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Verifiable;
import jakarta.inject.Inject;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Objects;

/** Writes a captured state to the snapshot store, at the configured rate. Runs on the snapshot loop. */
@NodeScope
final class SnapshotWriter {
    private static final int PIECE_BYTES = 1 << 16;
    private static final int BYTES_BETWEEN_REPORTS = 1 << 20;

    private final SnapshotStore store;
    private final Checkpoint checkpoint;
    private final ConditionTracker condition;
    private final EventLoops loops;
    private final EventLoop loop;
    private final NodeSettings settings;
    private final Lifecycle lifecycle;
    private final EventReporter reporter;

    @Inject
    SnapshotWriter(
            SnapshotStore store,
            Checkpoint checkpoint,
            ConditionTracker condition,
            EventLoops loops,
            NodeLoops nodeLoops,
            NodeSettings settings,
            Lifecycle lifecycle,
            EventReporter reporter) {
        this.store = store;
        this.checkpoint = checkpoint;
        this.condition = condition;
        this.loops = loops;
        this.loop = nodeLoops.snapshot();
        this.settings = settings;
        this.lifecycle = lifecycle;
        this.reporter = reporter;
    }

    /**
     * Writes and commits a snapshot, and closes the capture.
     *
     * @param expectedBytes the estimated length for progress reports, 0 if unknown
     * @throws NodeStoppedException if the node stops meanwhile
     */
    Snapshot write(SnapshotMetadata metadata, StateMachine.Capture capture, long expectedBytes) throws IOException {
        try (capture;
                SnapshotStore.Writer writer = store.begin(metadata)) {
            try (OutputStream output = new Buffered(new LimitedOutput(writer.output(), metadata, expectedBytes))) {
                capture.writeTo(output);
            }
            condition.requireMarked();
            Snapshot taken = writer.commit();
            checkpoint.supersededUpTo(taken.index());
            return taken;
        }
    }

    /** Whether the store has found corruption, which may be in the last snapshot. From any thread. */
    boolean isStoreDamaged() {
        return Verifiable.of(store).damage().isPresent();
    }

    /**
     * Buffers the output, because a state machine may write single bytes and each throttled write can pause for 1 ms.
     */
    private static final class Buffered extends BufferedOutputStream implements FileLinks.Output {
        private final LimitedOutput limited;

        Buffered(LimitedOutput limited) {
            super(limited, PIECE_BYTES);
            this.limited = limited;
        }

        @Override
        public long position() {
            return limited.written + count;
        }

        @Override
        public boolean link(Path file, FileLinks.Content content) throws IOException {
            flush();
            return limited.link(file, content);
        }
    }

    /** Keeps to the configured rate, reports progress, and fails once the node stops. */
    private final class LimitedOutput extends OutputStream {
        private final Throttle throttle =
                new Throttle(settings.config().snapshotWriteBytesPerSecond(), loops, loop, lifecycle);
        private final Throughput throughput = new Throughput(0, loop.nanoTime());
        private final OutputStream target;
        private final SnapshotMetadata metadata;
        private final long expectedBytes;
        private long written;
        private long reported;

        LimitedOutput(OutputStream target, SnapshotMetadata metadata, long expectedBytes) {
            this.target = target;
            this.metadata = metadata;
            this.expectedBytes = expectedBytes;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, source.length);
            int end = from + length;
            for (int at = from; at < end; at += PIECE_BYTES) {
                int count = Math.min(PIECE_BYTES, end - at);
                throttle.acquire(count);
                awaitHost(count);
                target.write(source, at, count);
                count(count);
            }
        }

        /**
         * Waits for the host's rate limit, and reports progress so that the host does not revoke the node's
         * {@code Permit} to take a snapshot.
         */
        private void awaitHost(int bytes) {
            long delay = settings.limits().reserveSnapshotBytes(bytes);
            settings.limits().taking().progress(delay);
            throttle.pause(delay);
        }

        /** Linking a file writes next to nothing, so it does not count against the rate. */
        boolean link(Path file, FileLinks.Content content) throws IOException {
            throttle.acquire(0);
            settings.limits().taking().progress(0);
            boolean isLinked = target instanceof FileLinks.Output links && links.link(file, content);
            if (isLinked) {
                count(content.length());
            }
            return isLinked;
        }

        private void count(long bytes) {
            long now = loop.nanoTime();
            written += bytes;
            if (written - reported >= BYTES_BETWEEN_REPORTS) {
                reported = written;
                reporter.snapshotProgress(new SnapshotProgress(
                        SnapshotProgress.Activity.TAKING,
                        null,
                        metadata.lastIncluded(),
                        written,
                        expectedBytes == 0 ? 0 : Math.max(expectedBytes, written),
                        throughput.bytesPerSecond(written, now)));
            }
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }

        @Override
        public void close() throws IOException {
            target.close();
        }
    }
}
