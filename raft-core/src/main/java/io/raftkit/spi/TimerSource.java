package io.raftkit.spi;

import io.raftkit.model.TimedCommand;
import java.util.Optional;

/**
 * The timers of a state machine, typed or not. They are part of its state, so they survive snapshots, restores and
 * elections.
 *
 * @param <C> the type of commands
 */
public interface TimerSource<C> {
    /**
     * The earliest timer of the current state; empty if there is none. A {@linkplain NodeListener#leaderReady ready
     * leader} proposes its command, without a session, once the timer is due by the clock that timestamps log entries.
     * It proposes one at a time, and tries again after a refusal. It pauses for 10 ms between two commands, unless the
     * second timer differs from the first and was already overdue when the first was proposed.
     *
     * <p>The command may be committed twice, after its timer was cancelled, or early if the leader or its clock has
     * just changed. So {@code apply} must check by {@code ApplyContext.timestamp()} what is due, and then remove or
     * move the timer.
     *
     * <p>Called often, on the event loop that applies commands: it must be cheap, must not change the state, and must
     * not use a clock. A wrapper should delegate this call.
     */
    default Optional<TimedCommand<C>> nextTimer() {
        return Optional.empty();
    }
}
