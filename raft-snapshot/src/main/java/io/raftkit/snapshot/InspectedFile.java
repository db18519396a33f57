package io.raftkit.snapshot;

import io.raftkit.model.Snapshot;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that was found in a file with this size and modification time. {@code linked} is the directory of its
 * {@link LinkedFiles}, or null.
 */
record InspectedFile(
        long size,
        FileTime modified,
        Snapshot snapshot,
        @Nullable Path linked) {
    boolean isOf(BasicFileAttributes file) {
        return file.size() == size && file.lastModifiedTime().equals(modified);
    }
}
