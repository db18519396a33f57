package io.raftkit.storage.rocksdb;

import io.raftkit.spi.StateFiles;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** The files of a RocksDB checkpoint as {@link StateFiles}. RocksDB never changes a table file, so those are linked. */
final class CheckpointCapture implements Capture {
    private final PendingCheckpoint checkpoint;

    CheckpointCapture(PendingCheckpoint checkpoint) {
        this.checkpoint = checkpoint;
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        Path directory = checkpoint.directory();
        StateFiles files = new StateFiles();
        for (String name : StoreDirectory.namesIn(directory)) {
            Path file = directory.resolve(name);
            Integer checksum = checkpoint.checksumOf(name);
            if (checksum != null) {
                files.link(file, checksum);
            } else if (name.endsWith(".sst")) {
                files.link(file);
            } else {
                files.copy(file);
            }
        }
        files.writeTo(target);
    }

    @Override
    public void close() {
        checkpoint.release();
    }
}
