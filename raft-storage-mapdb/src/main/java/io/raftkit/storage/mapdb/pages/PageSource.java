package io.raftkit.storage.mapdb.pages;

/** Pages of {@link PageStore#PAGE_BYTES} bytes. A page that was never written is zero. */
public interface PageSource {
    /**
     * The content of a page. It must not be changed, and is valid until the page changes.
     *
     * @throws io.raftkit.error.StorageException if it is damaged
     */
    byte[] read(long number);

    /** Returns a page's content for modification. The caller must finish modifying it before the next call. */
    byte[] write(long number);
}
