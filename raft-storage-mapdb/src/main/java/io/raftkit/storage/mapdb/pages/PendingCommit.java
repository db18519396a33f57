package io.raftkit.storage.mapdb.pages;

import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableStateMachine.Commit;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A started commit of pages. It is written by the caller of {@code finish}, or earlier by a thread that has changed too
 * many further pages meanwhile.
 */
final class PendingCommit implements Commit {
    private static final Log LOG = Log.of(PendingCommit.class);

    /** Its monitor guards this commit. */
    private final PageStore store;

    final List<Page> pages;
    final Spills spills;
    private final long end;
    private boolean hasBegun;
    private boolean hasEnded;
    private volatile @Nullable IOException failure;

    PendingCommit(PageStore store, List<Page> pages, Spills spills, long end) {
        this.store = store;
        this.pages = pages;
        this.spills = spills;
        this.end = end;
    }

    /** Marks the commit as begun. Returns true only to the first caller, which must then write the commit. */
    boolean isFirst() {
        synchronized (store) {
            boolean isFirst = !hasBegun;
            hasBegun = true;
            return isFirst;
        }
    }

    /** Writes the commit. An I/O failure is kept for {@link #finish} to report. */
    void writeQuietly() {
        try {
            write();
        } catch (IOException e) {
            LOG.debug("a commit has failed, which finish() reports", e);
        }
    }

    private void write() throws IOException {
        try {
            store.write(pages, end);
        } catch (IOException e) {
            failure = e;
            throw e;
        } finally {
            synchronized (store) {
                hasEnded = true;
                store.notifyAll();
            }
        }
    }

    /** Waits until another thread has written the commit. An interrupt does not end the wait. */
    void awaitEnd() {
        boolean isInterrupted = false;
        synchronized (store) {
            while (!hasEnded) {
                try {
                    store.wait();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void finish() throws IOException {
        if (isFirst()) {
            write();
            return;
        }
        awaitEnd();
        store.requireIntact();
        if (failure != null) {
            throw failure;
        }
    }
}
