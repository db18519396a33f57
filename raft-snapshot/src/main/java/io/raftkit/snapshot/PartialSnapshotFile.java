package io.raftkit.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.model.Bytes;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A snapshot that is received from another server. The header of the file describes the complete snapshot, so that
 * receiving can continue after a restart; the chunks that are already there are verified first.
 */
final class PartialSnapshotFile implements SnapshotStore.Partial, LinkedFiles.User {
    private static final Log LOG = Log.of(PartialSnapshotFile.class);

    private final Path partial;
    private final Snapshot announced;
    private final FileChannel channel;
    private final ReceivedState output;
    private final SnapshotFileWriter.Completion completion;
    private volatile boolean ended;

    private PartialSnapshotFile(
            Path partial,
            Snapshot announced,
            FileChannel channel,
            ChunkOutput output,
            SnapshotFileWriter.Completion completion) {
        this.partial = partial;
        this.announced = announced;
        this.channel = channel;
        this.output = new ReceivedState(output, partial, announced.sizeBytes());
        this.completion = completion;
    }

    static PartialSnapshotFile begin(
            Path partial, Snapshot announced, ByteBuffer header, SnapshotFileWriter.Completion completion)
            throws IOException {
        SnapshotFiles.deleteWithFiles(SnapshotFiles.draft(partial));
        FileChannel channel = PrivateFiles.open(partial, CREATE_NEW, READ, WRITE);
        try {
            ChunkOutput output = ChunkOutput.begin(channel, partial, header);
            return new PartialSnapshotFile(partial, announced, channel, output, completion);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    static PartialSnapshotFile resume(Path partial, Snapshot announced, SnapshotFileWriter.Completion completion)
            throws IOException {
        FileChannel channel = FileChannel.open(partial, READ, WRITE);
        PartialSnapshotFile resumed;
        try {
            ChunkOutput output = new ChunkOutput(channel, partial, SnapshotHeader.read(channel, partial));
            resumed = new PartialSnapshotFile(partial, announced, channel, output, completion);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        try {
            resumed.output.resume();
            return resumed;
        } catch (IOException e) {
            resumed.close();
            throw e;
        }
    }

    /**
     * The snapshot that a partial file is for; empty if the file is unusable or was written for another
     * {@link Incarnation} of this node's storage.
     */
    static Optional<Snapshot> announcedBy(Path partial, Incarnation receiver) throws IOException {
        try (FileChannel channel = FileChannel.open(partial, READ)) {
            SnapshotHeader header = SnapshotHeader.read(channel, partial);
            boolean isOfAnother = !receiver.equals(Incarnation.UNKNOWN) && !receiver.equals(header.incarnation());
            return isOfAnother ? Optional.empty() : Optional.ofNullable(header.announced());
        } catch (IOException e) {
            LOG.info("Receiving a snapshot starts again, because its file cannot be used: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public boolean uses(Path directory) {
        return output.state().uses(directory);
    }

    @Override
    public Snapshot announced() {
        return announced;
    }

    @Override
    public long received() {
        return output.received();
    }

    @Override
    public void append(Bytes state) throws IOException {
        output.append(state);
    }

    @Override
    public Snapshot commit() throws IOException {
        if (ended) {
            throw new IllegalStateException(
                    "the snapshot at " + announced.lastIncluded() + " was committed or closed before");
        }
        boolean isCommitted = false;
        try {
            if (!output.state().snapshot().equals(announced)) {
                throw new IOException(
                        "the received bytes do not match the checksum of the snapshot at " + announced.lastIncluded());
            }
            output.state().finish();
            channel.close();
            completion.publish(partial, announced);
            isCommitted = true;
            return announced;
        } finally {
            close();
            if (!isCommitted) {
                delete(partial);
            }
        }
    }

    /** Deletes a partly received snapshot. */
    static void delete(Path partial) throws IOException {
        Files.deleteIfExists(partial);
        SnapshotFiles.deleteWithFiles(SnapshotFiles.draft(partial));
    }

    /**
     * Keeps the received bytes for a later attempt. Deletes them if a sync has failed, because they may then be
     * readable, but missing on the disk.
     */
    @Override
    public void close() {
        if (ended) {
            return; // the file may belong to a newer attempt by now
        }
        ended = true;
        completion.ended(this);
        try (channel) {
            boolean isLost = output.close();
            channel.close();
            if (isLost) {
                delete(partial);
            }
        } catch (IOException e) {
            LOG.warn("{} could not be closed: {}", partial, e.toString());
        }
    }
}
