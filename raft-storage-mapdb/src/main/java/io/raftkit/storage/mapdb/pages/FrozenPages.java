package io.raftkit.storage.mapdb.pages;

import io.raftkit.error.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the pages as of one commit, while later commits replace them. Before a page is replaced, the old
 * one is copied to a temporary file. So the cost is that of the pages that change, not of the whole state.
 */
public final class FrozenPages implements PageSource, Closeable {
    private static final int CACHED_PAGES = 1024;

    /** The suffix of the temporary files that {@link #deleteRemains} deletes. */
    static final String SUFFIX = ".frozen";

    private static final int PAGES_PER_CHUNK = 1024;

    /**
     * The temporary-file positions and checksums of the copies of a range of pages. Arrays, because a map would take 2
     * % of the state's size.
     */
    private static final class Chunk {
        /** Position in the temporary file, in pages from 1 on; 0 if the page was not replaced, -1 if it was zero. */
        final int[] places = new int[PAGES_PER_CHUNK];

        final int[] checksums = new int[PAGES_PER_CHUNK];
    }

    private final PageFile file;
    private final Path directory;
    private final Consumer<FrozenPages> onClose;

    /** The pages of this commit, until they have reached the file. */
    private Collection<Page> unwritten;

    private final Map<Long, Page> unwrittenByNumber = new HashMap<>();

    /** Where the temporary file has the copies of those pages that later commits have replaced. */
    private final @Nullable Chunk[] chunks;

    private @Nullable DataFile copied;
    private int copiedPages;
    private final Page[] cache = new Page[CACHED_PAGES];
    private final long end;

    /** Pages with a lower number are not read any more. */
    private long start;

    /** Why this view can no longer be read; null if it can. */
    private @Nullable String problem;

    FrozenPages(PageFile file, Path directory, Collection<Page> unwritten, Consumer<FrozenPages> onClose) {
        this.file = file;
        this.directory = directory;
        this.unwritten = unwritten;
        this.onClose = onClose;
        unwritten.forEach(page -> unwrittenByNumber.put(page.number, page));
        this.end = Math.max(
                file.end(),
                unwritten.stream().mapToLong(page -> page.number + 1).max().orElse(0));
        this.chunks = new Chunk[(int) (end / PAGES_PER_CHUNK) + 1];
    }

    /** Deletes the temporary files that a crash has left. */
    static void deleteRemains(Path directory) throws IOException {
        try (DirectoryStream<Path> remains = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path each : remains) {
                Files.delete(each);
            }
        }
    }

    /** The page number from which on all pages are zero. */
    public long end() {
        return end;
    }

    /** Whether a page was never written. */
    public synchronized boolean isZero(long number) {
        return !unwrittenByNumber.containsKey(number) && checksumOf(number) == 0;
    }

    private int checksumOf(long number) {
        if (number >= end) {
            return 0;
        }
        Chunk chunk = replaced(number);
        return chunk == null ? file.checksumOf(number) : chunk.checksums[slot(number)];
    }

    /** The chunk of a page that was replaced; null if it was not. */
    private @Nullable Chunk replaced(long number) {
        Chunk chunk = chunks[(int) (number / PAGES_PER_CHUNK)];
        return chunk == null || chunk.places[slot(number)] == 0 ? null : chunk;
    }

    private static int slot(long number) {
        return (int) (number % PAGES_PER_CHUNK);
    }

    /** Declares that the pages before {@code number} will not be read again, so later commits need not copy them. */
    public synchronized void releaseBefore(long number) {
        if (number < start) {
            throw new IllegalStateException("a captured state can be written only once");
        }
        start = number;
    }

    @Override
    public synchronized byte[] read(long number) {
        if (problem != null) {
            throw new StorageException("the captured state cannot be read: " + problem);
        }
        int slot = (int) (number % CACHED_PAGES);
        Page known = cache[slot];
        try {
            if (known == null || known.number != number) {
                known = new Page(number, load(number));
                cache[slot] = known;
            }
            return known.data();
        } catch (IOException e) {
            throw new UncheckedIOException("the captured state cannot be read", e);
        }
    }

    private byte[] load(long number) throws IOException {
        Page fresh = unwrittenByNumber.get(number);
        if (fresh != null) {
            return fresh.data().clone(); // once it is written, it may change in place
        }
        int checksum = checksumOf(number);
        if (checksum == 0) {
            return new byte[PageFile.PAGE_BYTES];
        }
        Chunk chunk = replaced(number);
        if (chunk == null) {
            return file.readForSnapshot(number);
        }
        byte[] data = new byte[PageFile.PAGE_BYTES];
        Objects.requireNonNull(copied).read((chunk.places[slot(number)] - 1L) * data.length, ByteBuffer.wrap(data));
        file.verify(number, data, checksum);
        return data;
    }

    @Override
    public byte[] write(long number) {
        throw new UnsupportedOperationException("a captured state cannot be changed");
    }

    /**
     * Copies the old versions of the pages in {@code next} to the temporary file, before a commit overwrites them. If
     * that fails, this view can no longer be read.
     */
    @SuppressWarnings("ReferenceEquality") // the same collection, not an equal one
    synchronized void keep(Collection<Page> next) {
        if (next == unwritten || problem != null) {
            return;
        }
        try {
            for (Page page : next) {
                if (page.number >= start && page.number < end && replaced(page.number) == null) {
                    keep(page.number);
                }
            }
        } catch (IOException | StorageException e) {
            fail(e.getMessage());
        }
    }

    private void keep(long number) throws IOException {
        int index = (int) (number / PAGES_PER_CHUNK);
        Chunk chunk = chunks[index];
        if (chunk == null) {
            chunk = new Chunk();
            chunks[index] = chunk;
        }
        int checksum = file.checksumOf(number);
        chunk.checksums[slot(number)] = checksum;
        chunk.places[slot(number)] = checksum == 0 ? -1 : copy(number);
    }

    /** Appends a page to the temporary file, and returns its position there, in pages from 1. */
    private int copy(long number) throws IOException {
        if (copied == null) {
            copied = new DataFile(directory.resolve(System.identityHashCode(this) + SUFFIX));
        }
        byte[] data = new byte[PageFile.PAGE_BYTES];
        file.readRaw(number, data);
        copied.write((long) copiedPages * data.length, ByteBuffer.wrap(data));
        return ++copiedPages;
    }

    /** Called when a commit has written {@code pages} to the file, so their in-memory versions can be dropped. */
    @SuppressWarnings("ReferenceEquality") // the same collection, not an equal one
    synchronized void isWritten(Collection<Page> pages) {
        if (pages == unwritten) {
            unwritten = List.of();
            unwrittenByNumber.clear();
        }
    }

    synchronized void fail(@Nullable String why) {
        if (problem == null) {
            problem = why == null ? "unknown" : why;
        }
    }

    @Override
    public void close() {
        DataFile temporary;
        synchronized (this) { // delete outside the lock: deleting gigabytes would block commits for seconds
            fail("it is closed");
            onClose.accept(this);
            temporary = copied;
            copied = null;
        }
        if (temporary != null) {
            try {
                temporary.close();
                Files.delete(temporary.path);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + temporary.path, e);
            }
        }
    }
}
