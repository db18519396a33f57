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
     * The application version in force at the last entry of the snapshot that this thread captures, writes or restores.
     * It is empty unless a node has called {@code capture}, {@code writeTo} or {@code restore}, so also in a unit test.
     */
    public static OptionalInt inForce() {
        SnapshotScope scope = SnapshotScope.current();
        return scope == null ? OptionalInt.empty() : OptionalInt.of(scope.versionInForce());
    }
}
