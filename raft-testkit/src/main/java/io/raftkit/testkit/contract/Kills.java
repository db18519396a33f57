package io.raftkit.testkit.contract;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Simulates killed processes: a copy of the state's directory ({@link DirectoryImage}) has the files that the next
 * process would find if this one were killed at that moment.
 *
 * <p>Images are taken after each call of the state machine. On real files, another thread also takes them during the
 * calls. Which moments it catches depends on timing, but a correct store survives a kill at any of them.
 */
final class Kills {
    /**
     * How many of the images taken during calls are kept. Checking an image is slow: it opens the store three times.
     */
    private static final int DURING_CALLS = 16;

    private static final long PAUSE_NANOS = 50_000;

    /** The files that a killed process left, and the commits that the next process may validly recover from them. */
    record Kill(String when, DirectoryImage image, StateOnDisk.Moment moment) {
        /**
         * Whether checking this kill makes it unnecessary to check {@code other}: both left the same files, and
         * {@code other} allows every state that this kill allows.
         */
        boolean covers(Kill other) {
            return other.moment.possible().containsAll(moment.possible()) && image.isSameAs(other.image);
        }
    }

    private final StateOnDisk state;
    private final Duration timeout;
    private final List<Kill> afterCalls = new ArrayList<>();
    private final List<Kill> duringCalls = new ArrayList<>();
    private volatile boolean isRunning = true;
    private int steps;

    private Kills(StateOnDisk state, Duration timeout) {
        this.state = state;
        this.timeout = timeout;
    }

    /**
     * Opens the state, does the work, and closes the state.
     *
     * @return the kills up to the end of the work, without those that a kill after a call {@linkplain Kill#covers
     *     covers}
     */
    static List<Kill> during(StateOnDisk state, Duration timeout, Consumer<StateOnDisk> work) {
        Kills kills = new Kills(state, timeout);
        CompletableFuture<Void> watcher = state.isOnRealFiles()
                ? CompletableFuture.runAsync(kills::watch, task -> new Thread(task, "kills").start())
                : CompletableFuture.completedFuture(null);
        state.afterEachStep(kills::afterStep);
        try {
            state.runWithoutFaults(running -> {
                kills.afterStep();
                work.accept(running);
                kills.afterStep();
            });
        } finally {
            state.afterEachStep(() -> {});
            kills.isRunning = false;
            watcher.join();
        }
        List<Kill> all = new ArrayList<>(kills.afterCalls);
        kills.duringCalls.stream()
                .filter(kill -> kills.afterCalls.stream().noneMatch(other -> other.covers(kill)))
                .forEach(all::add);
        return all;
    }

    /** Takes an image after a step, retrying until the store's background threads change no file during the copy. */
    private void afterStep() {
        String when = "killed after step " + steps++;
        CompletableFuture<Boolean> isLate =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS);
        Optional<Kill> taken = take(when);
        while (taken.isEmpty()) {
            if (isLate.isDone()) {
                throw new AssertionError("The directory of the state cannot be copied, because its files have changed"
                        + " without a pause for " + timeout.toMillis()
                        + " ms, or cannot be read. To wait longer, override"
                        + " callTimeout()");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
            taken = take(when);
        }
        isLate.complete(false); // cancels the timer
        Kill kill = taken.get();
        if (afterCalls.stream().noneMatch(earlier -> earlier.covers(kill))) {
            afterCalls.removeIf(kill::covers);
            afterCalls.add(kill);
        }
    }

    private void watch() {
        SplittableRandom random = new SplittableRandom(1);
        Kill last = null;
        int seen = 0;
        while (isRunning) {
            Kill kill = take("killed during a call").orElse(null);
            if (kill != null && (last == null || !last.covers(kill))) {
                last = kill;
                int place = random.nextInt(++seen);
                if (duringCalls.size() < DURING_CALLS) {
                    duringCalls.add(kill);
                } else if (place < DURING_CALLS) {
                    duringCalls.set(place, kill);
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Takes an image of the directory; empty if its files or the expected commits changed during the copy. */
    private Optional<Kill> take(String when) {
        StateOnDisk.Moment moment = state.moment();
        try {
            return DirectoryImage.ifUnchanged(state.directory())
                    .filter(image -> moment.equals(state.moment()))
                    .map(image -> new Kill(when, image, moment));
        } catch (IOException e) {
            // A file was replaced by one of another kind, or Windows refuses to read one that is being deleted.
            if (state.isOnRealFiles() && e instanceof FileSystemException) {
                return Optional.empty();
            }
            throw new AssertionError("the directory cannot be copied", e);
        }
    }
}
