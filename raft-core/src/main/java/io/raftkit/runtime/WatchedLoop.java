package io.raftkit.runtime;

import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** An event loop whose owner detects blocked tasks, so that the node needs no {@link LoopWatch} for it. */
public interface WatchedLoop extends EventLoop {
    /** Calls {@code onHeldUp} with the task's stack, once for each task that takes longer than {@code limit}. */
    default void watch(Duration limit, Consumer<@Nullable Throwable> onHeldUp) {
        watch(limit, () -> 0, onHeldUp);
    }

    /** Calls {@code onHeldUp} if a task runs for longer than {@code limit} without a change of {@code progress}. */
    void watch(Duration limit, LongSupplier progress, Consumer<@Nullable Throwable> onHeldUp);
}
