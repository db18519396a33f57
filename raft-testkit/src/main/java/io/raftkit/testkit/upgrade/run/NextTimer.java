package io.raftkit.testkit.upgrade.run;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import org.jspecify.annotations.Nullable;

/**
 * The earliest timer of a node after a command. Timers are compared because they reveal deadlines that might not be
 * visible to any query.
 */
public record NextTimer(String node, long index, @Nullable TimedCommand<Bytes> timer) {
    /**
     * Whether the new version, whose earliest timer is {@code upgraded}, keeps this timer of the old one. It may add
     * timers, so its earliest timer may also be one with another command that is due no later.
     */
    boolean isKeptBy(NextTimer upgraded) {
        TimedCommand<Bytes> other = upgraded.timer;
        if (timer == null || timer.equals(other)) {
            return true;
        }
        return other != null && !other.command().equals(timer.command()) && other.dueAt() <= timer.dueAt();
    }

    @Override
    public String toString() {
        return node + " has " + (timer == null ? "none" : Journal.show(timer.command()) + " at " + timer.dueAt());
    }
}
