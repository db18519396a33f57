package io.raftkit.spi;

/**
 * Callbacks that run after a lock is released.
 *
 * @deprecated use {@link DeferredCallbacks}
 */
@Deprecated(since = "0.2.0")
public final class News {
    private final DeferredCallbacks callbacks = new DeferredCallbacks();

    /** An empty queue. */
    public News() {}

    /** See {@link DeferredCallbacks#add}. */
    public void add(Runnable telling) {
        callbacks.add(telling);
    }

    /** See {@link DeferredCallbacks#run}. */
    public void tell() {
        callbacks.run();
    }
}
