package io.raftkit.runtime.state;

import io.raftkit.model.Bytes;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Holds the {@link DivergenceMarker} of a node whose snapshot store keeps no note. The file is named after the log, so
 * that a later log in the same directory does not inherit it.
 */
public record NoteFile(Path directory, Incarnation log) {
    private Path path() {
        return directory.resolve("note-" + log + ".txt");
    }

    Bytes read() throws IOException {
        return Files.notExists(path()) ? Bytes.EMPTY : Bytes.wrap(Files.readAllBytes(path()));
    }

    void write(Bytes note) throws IOException {
        if (note.isEmpty()) {
            DurableFiles.delete(path());
        } else {
            DurableFiles.createDirectories(directory);
            DurableFiles.write(path(), note);
        }
    }
}
