package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.Harness.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.LogId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A compaction of many segments deletes them one at a time, because each deletion can be slow. */
class CompactionTest {
    private static final LogId LAST = new LogId(1, 300);

    @TempDir
    Path directory;

    private Harness filled() {
        Harness log = new Harness(directory);
        log.appendDurably(1, 1, LAST.index());
        assertThat(log.segments()).hasSizeGreaterThan(6);
        return log;
    }

    @Test
    void aWriteDoesNotWaitUntilAllSegmentsAreDeleted() {
        try (Harness log = filled()) {
            List<Path> before = log.segments();

            log.store().compact(LAST);
            CompletableFuture<List<Path>> whenDurable = log.append(entry(1, 301))
                    .thenCompose(first -> log.append(entry(1, 302)))
                    .thenApply(second -> log.segments())
                    .toCompletableFuture();
            log.loop.runAll();

            assertThat(whenDurable.join()).startsWith(before.get(2));
            assertThat(log.segments()).doesNotContainAnyElementsOf(before.subList(0, before.size() - 1));
        }
    }

    @Test
    void aWriteThatFindsNoSpaceDeletesTheRemainingSegmentsFirst() {
        try (Harness log = filled()) {
            log.disk.capacity(directory, (long) log.segments().size() * Harness.SEGMENT_BYTES);
            CompletableFuture<Void> large = log.append(entry(1, 301, "x".repeat(3 * Harness.SEGMENT_BYTES)))
                    .toCompletableFuture();
            log.loop.runAll();
            assertThat(large).isNotDone();

            log.store().compact(LAST);
            log.loop.runAll();

            assertThat(large).isCompleted();
        }
    }

    /** Deleting the next segment would leave a gap in the log. */
    @Test
    void aFailedDeletionEndsTheCompactionAndFailsTheNextWrite() throws IOException {
        try (Harness log = filled()) {
            List<Path> before = log.segments();
            Files.move(before.get(1), before.get(1).resolveSibling("moved.tmp")); // Windows may keep a deleted name
            Files.createDirectories(before.get(1).resolve("undeletable"));

            log.store().compact(LAST);
            log.loop.runAll();
            CompletableFuture<Void> next = log.append(entry(1, 301)).toCompletableFuture();
            log.loop.runAll();

            assertThat(log.segments()).startsWith(before.get(2));
            assertThat(next.handle((done, failure) -> failure).join())
                    .hasStackTraceContaining("a segment could not be deleted");
        }
    }
}
