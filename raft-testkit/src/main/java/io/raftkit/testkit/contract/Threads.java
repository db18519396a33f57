package io.raftkit.testkit.contract;

import java.util.concurrent.CompletableFuture;

/** Runs the concurrent parts of contracts. The common pool may have a single thread, which other tests occupy. */
final class Threads {
    private Threads() {}

    /** Runs the task on a new daemon thread. */
    static CompletableFuture<Void> run(Runnable task) {
        return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start);
    }
}
