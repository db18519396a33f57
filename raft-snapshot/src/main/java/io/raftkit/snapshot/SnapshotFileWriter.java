package io.raftkit.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** A snapshot that is being written, to a temporary file. */
final class SnapshotFileWriter implements SnapshotStore.Writer, LinkedFiles.User {
    private static final Log LOG = Log.of(SnapshotFileWriter.class);

    private final Path temporary;
    private final FileChannel channel;
    private final StateOutput output;
    private final LogId lastIncluded;
    private final Completion completion;
    private volatile boolean ended;

    /** Notified when a file is complete or closed. */
    interface Completion {
        /** Gives the complete and durable {@code file} its final name. */
        void publish(Path file, Snapshot snapshot) throws IOException;

        /** Nothing more is written to the file. */
        void ended(AutoCloseable file);
    }

    SnapshotFileWriter(Path temporary, LogId lastIncluded, ByteBuffer header, Completion completion)
            throws IOException {
        this.temporary = temporary;
        this.lastIncluded = lastIncluded;
        this.completion = completion;
        this.channel = PrivateFiles.open(temporary, CREATE_NEW, READ, WRITE);
        this.output = new StateOutput(ChunkOutput.begin(channel, temporary, header), temporary);
    }

    Path path() {
        return temporary;
    }

    @Override
    public boolean uses(Path directory) {
        return output.uses(directory);
    }

    @Override
    public OutputStream output() {
        return output;
    }

    @Override
    public Snapshot commit() throws IOException {
        if (ended) {
            throw new IllegalStateException("the snapshot at " + lastIncluded + " was committed or closed before");
        }
        try {
            Snapshot snapshot = output.finish();
            channel.close();
            completion.publish(temporary, snapshot);
            return snapshot;
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        ended = true;
        completion.ended(this);
        try {
            channel.close();
            Files.deleteIfExists(temporary);
            output.deleteDraft();
        } catch (IOException e) {
            LOG.warn("{} could not be deleted; the next snapshot will delete it: {}", temporary, e.toString());
        }
    }
}
