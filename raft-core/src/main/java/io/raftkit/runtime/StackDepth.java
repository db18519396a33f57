package io.raftkit.runtime;

/**
 * Tells whether the calling thread's stack has grown deep. A callback of a future that is already complete runs at
 * once, so callbacks that each send the next query would recurse until the stack overflows.
 */
final class StackDepth {
    /** Counting frames takes microseconds, so a result is used for this many calls. */
    private static final int CALLS_PER_COUNT = 16;

    private static final int MAX_FRAMES = 512;
    private static final ThreadLocal<StackDepth> OF_THREAD = ThreadLocal.withInitial(StackDepth::new);

    private int calls;
    private boolean isDeep;

    private StackDepth() {}

    static boolean isDeep() {
        StackDepth depth = OF_THREAD.get();
        if (++depth.calls % CALLS_PER_COUNT == 0) {
            depth.isDeep = StackWalker.getInstance()
                    .walk(frames -> frames.skip(MAX_FRAMES).findAny().isPresent());
        }
        return depth.isDeep;
    }
}
