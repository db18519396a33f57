package io.raftkit.system.mistakes;

import java.util.List;

/**
 * The choices that hold for a whole seed.
 *
 * @param keepsLog whether the log stays behind snapshots and commits; otherwise, it is compacted at once
 * @param usesHttp whether commands go to an HTTP port, or to a client port
 * @param neverBootstraps whether all servers get that setting once the cluster has begun
 */
record Setup(Application.State state, boolean keepsLog, boolean usesHttp, boolean neverBootstraps) {
    static Setup draw(Dice dice) {
        return new Setup(dice.oneOf(List.of(Application.State.values())), dice.oneIn(2), dice.oneIn(4), dice.oneIn(3));
    }

    /** Whether the log continues each stored snapshot. */
    boolean hasHistory() {
        return keepsLog && state == Application.State.HEAP;
    }

    /** The data directory itself, and those in it. */
    List<String> directories() {
        return state == Application.State.HEAP
                ? List.of("", "log", "snapshots")
                : List.of("", "log", "snapshots", "state");
    }

    boolean hasStateOnDisk() {
        return state != Application.State.HEAP;
    }
}
