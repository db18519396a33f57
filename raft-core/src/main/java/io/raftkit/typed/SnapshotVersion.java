package io.raftkit.typed;

import io.raftkit.shapes.SnapshotScope;
import java.util.OptionalInt;

/**
 * Tells hand-written snapshots which version of the application must be able to read them.
 *
 * <pre>{@code
 * public Capture capture() {
 *     return SnapshotVersion.inForce().orElse(2) >= 2 ? captureNewFormat() : captureOldFormat();
 * }
 * }</pre>
 */
public final class SnapshotVersion {
    private SnapshotVersion() {}

    /**
     * The active application version at the last entry of the snapshot that this thread captures, writes or restores.
     * Empty outside a node's call of {@code capture}, {@code writeTo} or {@code restore}, for example when a unit test
     * calls these methods directly.
     */
    public static OptionalInt inForce() {
        SnapshotScope scope = SnapshotScope.current();
        return scope == null ? OptionalInt.empty() : OptionalInt.of(scope.versionInForce());
    }
}
