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
}
