package io.raftkit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Runs each step of a shutdown even if earlier steps fail, and remembers the first failure. An interrupt is deferred to
 * {@link #finish}: it would close open file channels.
 */
public final class Closing {
    private @Nullable RuntimeException failure;
    private boolean isInterrupted;

    public void run(Runnable step) {
        isInterrupted |= Thread.interrupted();
        try {
            step.run();
        } catch (RuntimeException e) {
            if (failure == null) {
                failure = e;
            } else if (!failure.equals(e)) {
                failure.addSuppressed(e);
            }
        }
    }

    /** Restores an interrupt, and throws the first failure. */
    public void finish() {
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (failure != null) {
            throw failure;
        }
    }
}
