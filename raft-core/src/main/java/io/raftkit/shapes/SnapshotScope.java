package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The versions of the snapshot that a thread captures, writes or restores. Arguments would not pass through the
 * wrappers that applications have written.
 *
 * @param versionInForce the application version in force at the snapshot's last entry
 * @param ownVersion the version of this node's application
 * @param recorded for each {@link Shaped#stateType}, the shape in force at that entry, if one is recorded
 */
public record SnapshotScope(int versionInForce, int ownVersion, Map<Described, Bytes> recorded) {
    private static final ThreadLocal<@Nullable SnapshotScope> CURRENT = new ThreadLocal<>();

    /** Work on a snapshot. */
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** The scope of this thread; null outside a snapshot. */
    public static @Nullable SnapshotScope current() {
        return CURRENT.get();
    }

    /** Runs work in this scope. */
    public <T, E extends Exception> T run(Work<T, E> work) throws E {
        SnapshotScope outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.run();
        } finally {
            CURRENT.set(outer);
        }
    }
}
