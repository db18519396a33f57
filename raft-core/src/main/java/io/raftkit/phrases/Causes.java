package io.raftkit.phrases;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Finds the failure that a future reports. */
public final class Causes {
    private Causes() {}

    /** The failure without the wrappers that futures add. */
    public static Throwable of(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return isWrapper && failure.getCause() != null ? of(failure.getCause()) : failure;
    }

    /** Throws if the current thread is interrupted, which closes the files that it uses, and so explains a failure. */
    public static void blameInterrupt(Object starting, Throwable failure) {
        if (Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException(
                    starting + " has not started, because its thread was interrupted. Its data is unharmed", failure);
        }
    }
}
