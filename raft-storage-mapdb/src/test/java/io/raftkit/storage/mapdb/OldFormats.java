package io.raftkit.storage.mapdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Files that release 0.9.0 wrote in formats that are no longer created. The logs belong to n1 of the default group. */
enum OldFormats {
    /** A state that was committed at feature level 1. Changes keep its format until the next commit. */
    EMPTY_STATE("empty-state"),

    /**
     * A state of feature level 1. The hash map "hashed" has the keys 0 to 29, each with 100,000 bytes of that number.
     * The sorted map "map" had the keys 0 to 4,999, and only the last is left.
     */
    STATE("state"),

    /** The file "snapshot", with a capture of {@link #STATE}. */
    SNAPSHOT("snapshot"),

    /** A log of format 1 with one empty segment of 4 KiB. */
    EMPTY_LOG("empty-log"),

    /**
     * A log of format 1, copied while it was open. Three segments of 1 KiB hold a vote for n1 in term 1, and {@link
     * Harness#entries} 1 to 10 of that term. The last segment is half full.
     */
    OPEN_LOG("open-log"),

    /** {@link #OPEN_LOG} after it was closed. */
    CLOSED_LOG("closed-log");

    private final String resource;

    OldFormats(String name) {
        this.resource = "/old-formats/" + name + ".zip";
    }

    /** Returns {@code directory}. The files are not synced. */
    Path copyTo(Path directory) {
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(OldFormats.class.getResourceAsStream(resource)))) {
            Files.createDirectories(directory);
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Files.write(directory.resolve(entry.getName()), zip.readAllBytes());
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
