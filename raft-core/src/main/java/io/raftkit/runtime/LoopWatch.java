package io.raftkit.runtime;

import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that one task blocks an event loop, by sending it probe tasks from another loop.
 *
 * <p>Counts timer ticks (turns) of the watching loop instead of time: a pause of the whole process must not count as a
 * blocked loop.
 */
final class LoopWatch {
    private static final int TURNS = 2;

    private final EventLoop watched;
    private final EventLoop other;
    private final long turnNanos;
    private final LongSupplier progress;
    private final Consumer<@Nullable Throwable> onHeldUp;
    private volatile @Nullable Thread thread;
    private volatile boolean hasAnswered;

    /** Timer ticks in which the watched loop has neither answered nor made progress. Used on the loop {@code other}. */
    private int turns;

    private long seenProgress;

    /** Probes {@code watched} from {@code other}. The remaining parameters are those of {@link WatchedLoop#watch}. */
    private LoopWatch(
            EventLoop watched,
            EventLoop other,
            Duration limit,
            LongSupplier progress,
            Consumer<@Nullable Throwable> onHeldUp) {
        this.watched = watched;
        this.other = other;
        this.progress = progress;
        this.turnNanos = limit.toNanos() / TURNS;
        this.onHeldUp = onHeldUp;
    }

    /** Uses the built-in detection of a {@link WatchedLoop}. Any other loop is probed from the loop {@code other}. */
    static Starter of(EventLoop watched, EventLoop other) {
        if (watched instanceof WatchedLoop ofHost) {
            return ofHost::watch;
        }
        return (Duration limit, LongSupplier progress, Consumer<@Nullable Throwable> onHeldUp) ->
                new LoopWatch(watched, other, limit, progress, onHeldUp).start();
    }

    /** See {@link WatchedLoop#watch(Duration, LongSupplier, Consumer)}. */
    interface Starter {
        void start(Duration limit, LongSupplier progress, Consumer<@Nullable Throwable> onHeldUp);
    }

    private void start() {
        seenProgress = progress.getAsLong();
        hasAnswered = false;
        turns = 0;
        watched.execute(this::answer);
        other.schedule(turnNanos, this::check);
    }

    private void answer() {
        thread = Thread.currentThread();
        hasAnswered = true;
    }

    private void check() {
        if (hasAnswered) {
            start();
            return;
        }
        long present = progress.getAsLong();
        if (present != seenProgress) {
            seenProgress = present;
            turns = 0;
        } else if (++turns == TURNS) {
            Thread heldUp = thread;
            onHeldUp.accept(heldUp == null ? null : new ThreadStack(heldUp));
        }
        other.schedule(turnNanos, this::check);
    }
}
