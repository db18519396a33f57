package io.raftkit.storage.mapdb.pages;

import io.raftkit.error.StorageException;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.PrivateFiles;
import java.io.Closeable;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pages that change together or not at all. Changed pages stay on the heap until a commit, which
 *
 * <ol>
 *   <li>writes them to the {@link Journal} and syncs it: from now on, the commit survives a crash;
 *   <li>writes them over the old ones, and syncs again. A crash in between repeats this at the next start.
 * </ol>
 *
 * <p>Pages may change while a commit is written: the first change of each copies it. One thread changes pages; any
 * thread may read them.
 */
public final class PageStore implements PageSource, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(PageStore.class);

    /** The length of a page. */
    public static final int PAGE_BYTES = PageFile.PAGE_BYTES;

    /** Exists while the pages are being replaced by others: after a crash, they are incomplete. */
    private static final String INCOMPLETE = "incomplete";

    private static final String JOURNAL = "journal";

    private final DirectoryLock lock;
    private final Path directory;
    private final int cachedPages;
    private final int pagesPerCommit;
    private PageFile file;
    private DataFile journal;
    private PageCache cache;

    /** Pages that have changed since the last commit began. */
    private List<Page> changed = new ArrayList<>();

    private long nextCommit = 1;

    /** The commit that has begun and is not finished; null if there is none. */
    private @Nullable PendingCommit committing;

    /** Whether the file {@link #INCOMPLETE} exists. */
    private volatile boolean isIncomplete;

    /** Why the files can no longer be changed; null if they can. */
    private @Nullable StorageException failure;

    private final Set<FrozenPages> views = ConcurrentHashMap.newKeySet();

    private PageStore(Path directory, DirectoryLock lock, long cacheBytes, long commitBytes) throws IOException {
        this.directory = directory;
        this.lock = lock;
        this.cachedPages = (int) (cacheBytes / PAGE_BYTES);
        this.cache = new PageCache(cachedPages);
        this.pagesPerCommit = (int) (commitBytes / PAGE_BYTES);
        if (Files.exists(directory.resolve(INCOMPLETE))) {
            deleteFiles(directory);
            DurableFiles.delete(directory.resolve(INCOMPLETE));
        }
        PreviousPages.settle(directory);
        this.file = new PageFile(directory);
        this.journal = new DataFile(directory.resolve(JOURNAL));
    }

    private static void deleteFiles(Path directory) throws IOException {
        PageFile.delete(directory);
        Files.deleteIfExists(directory.resolve(JOURNAL));
        DurableFiles.syncDirectory(directory);
    }

    /**
     * Opens the pages in a directory, which is created if necessary.
     *
     * @param cacheBytes the size of pages to keep on the heap
     * @param commitBytes the size of changed pages at which a commit is due. If twice as much changes while a commit is
     *     written, further changes wait for it
     * @throws StorageException if the directory is in use, or the checksums or a needed journal are damaged
     */
    public static PageStore open(Path directory, long cacheBytes, long commitBytes) throws IOException {
        DurableFiles.createDirectories(directory);
        DirectoryLock lock = DirectoryLock.take(directory.resolve("state.lock"));
        PageStore store = null;
        try {
            store = new PageStore(directory, lock, cacheBytes, commitBytes);
            store.recover();
            return store;
        } catch (IOException | RuntimeException e) {
            try (lock) {
                if (store != null) {
                    store.closeFiles();
                }
            }
            throw e;
        }
    }

    private void recover() throws IOException {
        FrozenPages.deleteRemains(directory);
        DurableFiles.syncDirectory(directory);
        Journal last = Journal.read(journal);
        if (last == null && file.isHalfReplaced()) { // so the journal was complete, and is not a torn write
            throw journal.damaged("the last commit", 0, Math.max(1, journal.size()));
        }
        file.load(last);
        if (last != null) {
            last.write(journal); // a killed process may not have synced it
            file.reserve(last.pages());
            replace(last.pages());
        }
    }

    /**
     * Deletes all pages. A crash before the next commit has finished brings them back: the changes until then may
     * exceed the heap, and are written to new files.
     */
    public synchronized void clear() throws IOException {
        requireIntact();
        if (committing != null) {
            throw new IllegalStateException("the last commit is not finished");
        }
        views.forEach(view -> view.fail("the state was replaced"));
        try {
            closeFiles();
            if (!isIncomplete) {
                PreviousPages.setAside(directory);
            }
            PrivateFiles.open(directory.resolve(INCOMPLETE), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
            DurableFiles.syncDirectory(directory);
            isIncomplete = true;
            deleteFiles(directory);
            file = new PageFile(directory);
            journal = new DataFile(directory.resolve(JOURNAL));
            DurableFiles.syncDirectory(directory);
        } catch (IOException e) {
            throw fail(new StorageException("the state in " + directory + " cannot be replaced: " + e.getMessage(), e));
        }
        cache = new PageCache(cachedPages);
        changed = new ArrayList<>();
    }

    /**
     * Like {@link #clear}, and then reads pages, each after its number, up to a negative number. They bypass the cache,
     * where they would only prolong garbage collections.
     */
    public synchronized void restore(DataInput source) throws IOException {
        clear();
        byte[][] buffers = new byte[DataFile.MOST_UNSYNCED_BYTES / PAGE_BYTES][PAGE_BYTES];
        List<Page> pages = new ArrayList<>();
        for (long number = source.readLong(); number >= 0; number = source.readLong()) {
            Page page = new Page(number, buffers[pages.size()]);
            source.readFully(page.data);
            pages.add(page);
            if (pages.size() == buffers.length) {
                writeIncomplete(pages);
                pages.clear();
            }
        }
        writeIncomplete(pages);
    }

    /** Whether there is no commit. */
    public boolean isEmpty() {
        return file.end() == 0;
    }

    /** The size of the last commit in bytes. */
    public long sizeBytes() {
        return file.end() * PAGE_BYTES;
    }

    /** Whether pages have changed since the last commit began. */
    public synchronized boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** Whether so much has changed that a commit is due. */
    public synchronized boolean isCommitDue() {
        return changed.size() >= pagesPerCommit;
    }

    @Override
    public synchronized byte[] read(long number) {
        return page(number).data;
    }

    @Override
    public synchronized byte[] write(long number) {
        Page page = page(number);
        if (page.commit != nextCommit) {
            if (changed.size() >= pagesPerCommit) {
                makeSpace();
                page = page(number); // it may have been written meanwhile
            }
            if (page.isChanged) {
                page = new Page(number, page.data.clone()); // a commit is writing the old one
                cache.put(page);
            } else {
                cache.keep(page);
            }
            page.isChanged = true;
            page.commit = nextCommit;
            changed.add(page);
        }
        return page.data;
    }

    /** Limits the changed pages on the heap. */
    private void makeSpace() {
        if (isIncomplete && committing == null) {
            writeIncomplete(changed);
            changed.forEach(this::isWritten);
            changed.clear();
        } else {
            awaitSpace();
        }
    }

    private void writeIncomplete(List<Page> pages) {
        try {
            file.reserve(pages);
            file.write(pages);
            file.syncPages(); // a later sync that fails could lose them, and they cannot be written again
        } catch (IOException e) {
            throw fail(new StorageException("the state in " + directory + " cannot be written: " + e.getMessage(), e));
        }
    }

    /** Waits while the disk is slower than the changes. */
    private void awaitSpace() {
        while (committing != null && changed.size() >= 2L * pagesPerCommit) {
            if (committing.isFirst()) {
                committing.writeQuietly();
            } else {
                awaitEnd(committing);
            }
        }
    }

    /** Waits until another thread has written a commit. An interrupt does not end the wait. */
    private synchronized void awaitEnd(PendingCommit commit) {
        boolean isInterrupted = false;
        while (!commit.hasEnded) {
            try {
                wait();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private Page page(long number) {
        try {
            return cache.get(number, file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the state in " + directory, e);
        }
    }

    /** Begins a commit of all changes so far. The result must be finished, on any thread, before the next one. */
    public synchronized Commit commit() {
        requireIntact();
        if (committing != null) {
            throw new IllegalStateException("the last commit is not finished");
        }
        List<Page> pages = changed;
        changed = new ArrayList<>();
        nextCommit++;
        committing = new PendingCommit(pages);
        return committing;
    }

    /** Is written by the thread that finishes it, or by one that needs space for further changes. */
    private final class PendingCommit implements Commit {
        private final List<Page> pages;
        private boolean hasBegun;
        private boolean hasEnded;
        private volatile @Nullable IOException failure;

        PendingCommit(List<Page> pages) {
            this.pages = pages;
        }

        /** Whether the caller is the first, and has to write the commit. */
        private boolean isFirst() {
            synchronized (PageStore.this) {
                boolean isFirst = !hasBegun;
                hasBegun = true;
                return isFirst;
            }
        }

        /** Writes it on a thread that does not report the outcome. */
        private void writeQuietly() {
            try {
                write();
            } catch (IOException e) {
                LOG.debug("a commit has failed, which finish() reports", e);
            }
        }

        private void write() throws IOException {
            try {
                PageStore.this.write(pages);
            } catch (IOException e) {
                failure = e;
                throw e;
            } finally {
                synchronized (PageStore.this) {
                    hasEnded = true;
                    PageStore.this.notifyAll();
                }
            }
        }

        @Override
        public void finish() throws IOException {
            if (isFirst()) {
                write();
                return;
            }
            awaitEnd(this);
            requireIntact();
            if (failure != null) {
                throw failure;
            }
        }
    }

    private synchronized void requireIntact() {
        StorageException cause = failure == null ? file.damage() : failure;
        if (cause != null) {
            throw new StorageException(
                    "the state in " + directory + " has failed before: " + cause.getMessage(), cause);
        }
    }

    private void write(List<Page> pages) throws IOException {
        synchronized (this) { // freeze() may read the list meanwhile
            pages.sort(Comparator.comparingLong(page -> page.number));
        }
        try {
            lock.renew();
            file.reserve(pages);
            new Journal(file.blocksOnDisk(), file.blocksWith(pages), pages).write(journal);
        } catch (IOException e) {
            undo(pages);
            throw e;
        } catch (StorageException e) {
            throw fail(e); // another process has locked the directory
        }
        try {
            for (FrozenPages view : views) {
                view.keep(pages);
            }
            replace(pages);
            if (isIncomplete) {
                Files.delete(directory.resolve(INCOMPLETE));
                DurableFiles.syncDirectory(directory);
                isIncomplete = false;
                PreviousPages.settle(directory);
            }
        } catch (IOException e) {
            // The journal has the commit. It must stay as it is until the next start repeats this.
            throw fail(new StorageException("the state in " + directory + " cannot be written: " + e.getMessage(), e));
        }
        ended(pages);
    }

    private void replace(Collection<Page> pages) throws IOException {
        file.replace(pages);
        Journal.clear(journal);
    }

    private synchronized StorageException fail(StorageException cause) {
        failure = cause;
        committing = null;
        notifyAll();
        return cause;
    }

    private synchronized void ended(List<Page> pages) {
        pages.forEach(this::isWritten);
        views.forEach(view -> view.isWritten(pages));
        committing = null;
        notifyAll();
    }

    private void isWritten(Page page) {
        page.isChanged = false;
        page.commit = 0;
        if (cache.has(page)) { // otherwise it has changed since
            cache.mayDrop(page);
        }
    }

    /** Adds the pages of a failed commit to the next one, except those that have changed since. */
    private synchronized void undo(List<Page> pages) {
        views.forEach(view -> view.fail("a commit has failed")); // some use these pages, which change again
        for (Page page : pages) {
            if (cache.has(page)) {
                page.commit = nextCommit;
                changed.add(page);
            }
        }
        committing = null;
        notifyAll();
    }

    /** The pages as of the last commit that has begun. Close the result. */
    public synchronized FrozenPages freeze() {
        requireIntact();
        FrozenPages view =
                new FrozenPages(file, directory, committing == null ? List.of() : committing.pages, views::remove);
        views.add(view);
        return view;
    }

    private void closeFiles() throws IOException {
        try {
            journal.close();
        } finally {
            file.close();
        }
    }

    /** Closes the files. Changes since the last commit are lost. */
    @Override
    public synchronized void close() throws IOException {
        views.forEach(view -> view.fail("it is closed"));
        failure = new StorageException("it is closed");
        try (lock) {
            closeFiles();
        }
    }
}
