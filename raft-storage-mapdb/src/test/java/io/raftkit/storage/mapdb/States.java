package io.raftkit.storage.mapdb;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Does to a {@link MapDbState} what a node would. */
final class States {
    private States() {}

    static void commit(MapDbState state) throws IOException {
        state.commit(Bytes.utf8("position")).finish();
    }

    static void commitIfDue(MapDbState state) throws IOException {
        if (state.isCommitDue()) {
            commit(state);
        }
    }

    static byte[] snapshot(MapDbState state) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (Capture capture = state.capture()) {
            capture.writeTo(snapshot);
        }
        return snapshot.toByteArray();
    }

    static long bytesIn(Path directory) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }
}
