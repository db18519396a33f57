package io.raftkit.storage.mapdb.pages;

import io.raftkit.error.DamagedStateException;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One pass that verifies the checksums of the committed pages. It reads without a lock, so it may see a page that is
 * being replaced: a mismatch counts only if it persists while no commit is running.
 */
public final class PageVerification implements Verifier.Pass {
    private final PageStore store;
    private final PageFile file;
    private final ByteBuffer buffer = ByteBuffer.allocate(PageFile.PAGE_BYTES);
    private long page;
    private int block;

    public PageVerification(PageStore store) {
        this.store = store;
        this.file = store.file();
    }

    @Override
    public long next() throws IOException {
        long read = 0;
        for (; read < PIECE_BYTES; read += PageFile.PAGE_BYTES) {
            while (page < file.end() && file.checksumOf(page) == 0) {
                page++;
            }
            boolean isPage = page < file.end();
            if (!store.file().equals(file) || file.blocksOnDisk() == 0 || block > file.blocksOnDisk()) {
                return read == 0 ? -1 : read;
            }
            if (!(isPage ? file.seemsIntact(page, buffer) : file.blockSeemsIntact(block)) && !isIntactAtRest(isPage)) {
                break;
            }
            if (isPage) {
                page++;
            } else {
                block++;
            }
        }
        return read;
    }

    /**
     * Rechecks a mismatch under the lock. Also returns false during a commit or if the store has switched files, so
     * that the caller does not advance.
     */
    private boolean isIntactAtRest(boolean isPage) throws IOException {
        synchronized (store) {
            if (store.isCommitting() || !store.file().equals(file)) {
                return false;
            }
            try {
                if (isPage) {
                    file.read(page);
                } else {
                    file.verifyBlock(block);
                }
                return true;
            } catch (DamagedStateException reported) {
                return false;
            }
        }
    }
}
