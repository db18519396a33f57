package io.raftkit.typed.state;

import io.raftkit.shapes.SnapshotScope;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Lets one recursion over a state go to any depth, by continuing on a new thread before the stack is full. Commands can
 * build a chain of records one link at a time, so a valid state could exceed any fixed depth limit.
 */
final class Nesting {
    private static final int LEVELS_ON_CALLER = 128;
    private static final int LEVELS_PER_THREAD = 8192;
    private static final long STACK_BYTES = LEVELS_PER_THREAD * 16_384L;

    private int depth;

    <E extends Exception> Object descend(SnapshotScope.Work<Object, E> work) throws E {
        try {
            return ++depth % LEVELS_PER_THREAD == LEVELS_ON_CALLER ? onNewStack(work) : work.run();
        } finally {
            depth--;
        }
    }

    @SuppressWarnings("unchecked") // the work throws no other checked exception
    private static <E extends Exception> Object onNewStack(SnapshotScope.Work<Object, E> work) throws E {
        CompletableFuture<Object> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(work.run());
            } catch (Exception | Error e) {
                result.completeExceptionally(new CompletionException(e));
            }
        };
        new Thread(null, task, "raftkit-deep-state", STACK_BYTES).start();
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (E) Objects.requireNonNull(e.getCause());
        }
    }
}
