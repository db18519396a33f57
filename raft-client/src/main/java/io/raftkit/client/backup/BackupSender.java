package io.raftkit.client.backup;

import io.raftkit.Administration;
import io.raftkit.backup.BackupPiece;
import io.raftkit.error.NotLeaderException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Makes a backup at a node, and reads it on a dedicated thread, one piece at a time. A piece is a type byte, such as
 * {@link BackupPiece#STATE}, followed by its content.
 */
public final class BackupSender implements AutoCloseable {
    private static final Log LOG = Log.of(BackupSender.class);
    private static final long WAIT_MILLIS = 250;

    /**
     * How often the backup is tried while there is no leader. With {@link #WAIT_MILLIS} between attempts, this is long
     * enough for an election.
     */
    private static final int ATTEMPTS_WITHOUT_LEADER = 12;

    private final Administration node;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("raftkit-backup").daemon().factory());

    // Accessed only on the backup thread.
    private @Nullable CompletableFuture<SnapshotStream> opening;
    private @Nullable SnapshotStream opened;
    private int attempts;
    private long left;
    private boolean isOriginSent;
    private boolean hasEnded;

    private volatile @Nullable Throwable reportedFailure;

    /** The backup begins with the first call of {@link #next}. */
    public BackupSender(Administration node) {
        this.node = node;
    }

    /** The next piece; empty after the last. Must not be called after {@link #close}. */
    public CompletableFuture<Bytes> next() {
        return CompletableFuture.supplyAsync(this::nextOrFailure, thread);
    }

    /** Why the backup has failed, once {@link #next} has returned the piece that says so. */
    public Optional<Throwable> reportedFailure() {
        return Optional.ofNullable(reportedFailure);
    }

    private Bytes nextOrFailure() {
        if (hasEnded) {
            return Bytes.EMPTY;
        }
        try {
            return opened == null ? open() : read(opened);
        } catch (ExecutionException e) {
            return failure(Objects.requireNonNullElse(e.getCause(), e));
        } catch (IOException | InterruptedException | RuntimeException e) {
            return failure(e);
        }
    }

    private Bytes open() throws InterruptedException, ExecutionException {
        if (opening == null) {
            opening = node.backup();
        }
        try {
            SnapshotStream backup = opening.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
            if (!isOriginSent && backup.origin().isPresent()) {
                isOriginSent = true;
                return piece(BackupPiece.WAITING, backup.origin().orElseThrow().encode());
            }
            opened = backup;
            left = opened.snapshot().sizeBytes();
            hasEnded = left == 0;
            return piece(BackupPiece.DESCRIPTION, opened.snapshot().encode());
        } catch (TimeoutException e) {
            return piece(BackupPiece.WAITING, Bytes.EMPTY);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof NotLeaderException) || ++attempts == ATTEMPTS_WITHOUT_LEADER) {
                throw e;
            }
            opening = null;
            Thread.sleep(WAIT_MILLIS);
            return piece(BackupPiece.WAITING, Bytes.EMPTY);
        }
    }

    private Bytes read(SnapshotStream source) throws IOException {
        int length = (int) Math.min(left, BackupPiece.MAX_BYTES - 1);
        byte[] piece = new byte[1 + length];
        piece[0] = BackupPiece.STATE;
        if (source.state().readNBytes(piece, 1, length) < length) {
            throw new IOException("the snapshot is shorter than its recorded size, so the backup is incomplete");
        }
        left -= length;
        hasEnded = left == 0;
        return Bytes.wrap(piece);
    }

    private Bytes failure(Throwable cause) {
        hasEnded = true;
        reportedFailure = cause;
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        Throwable why = cause.getCause();
        return piece(BackupPiece.FAILURE, Bytes.utf8(why == null ? reason : reason + " (" + why + ")"));
    }

    private static Bytes piece(byte kind, Bytes content) {
        ByteBuffer piece = ByteBuffer.allocate(1 + content.length()).put(kind);
        content.writeTo(piece);
        return Bytes.wrap(piece.array());
    }

    /** Releases the snapshot and the thread, without waiting for that. */
    @Override
    public synchronized void close() {
        if (!thread.isShutdown()) {
            thread.execute(this::release);
            thread.shutdown();
        }
    }

    private void release() {
        try {
            if (opening != null && !opening.cancel(false) && !opening.isCompletedExceptionally()) {
                opening.join().close();
            }
        } catch (IOException e) {
            LOG.warn("The snapshot of a backup could not be closed: {}", e.toString());
        }
    }
}
