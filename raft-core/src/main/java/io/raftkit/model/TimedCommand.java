package io.raftkit.model;

import java.util.Objects;
import java.util.function.Function;

/**
 * A timer: a command that the leader proposes at a time. See {@code TimerSource}.
 *
 * @param dueAt in the time of {@code ApplyContext.timestamp()}, milliseconds since 1970; may be in the past
 * @param command an ordinary command
 * @param <C> the type of commands
 */
public record TimedCommand<C>(long dueAt, C command) {
    public TimedCommand {
        Objects.requireNonNull(command, "the command of a timer is null");
    }

    /** This timer with another form of its command, for a state machine that wraps another. */
    public <D> TimedCommand<D> map(Function<? super C, ? extends D> change) {
        return new TimedCommand<>(dueAt, change.apply(command));
    }
}
