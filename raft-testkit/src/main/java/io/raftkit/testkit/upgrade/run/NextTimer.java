package io.raftkit.testkit.upgrade.run;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import org.jspecify.annotations.Nullable;

/** The earliest timer of a node after a command. It shows a deadline that no query may show. */
public record NextTimer(String node, long index, @Nullable TimedCommand<Bytes> timer) {
    /** The new version may add timers, so one with another command may come first. */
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
