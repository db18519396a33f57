package io.raftkit.system.mistakes;

import java.util.List;

/**
 * The choices that hold for a whole seed.
 *
 * @param keepsLog whether the log stays behind snapshots of a state on the heap; otherwise, it is compacted at once
 * @param usesHttp whether commands go to an HTTP port, or to a client port
 */
record Setup(Application.State state, boolean keepsLog, boolean usesHttp) {
    static Setup draw(Dice dice) {
        return new Setup(dice.oneOf(List.of(Application.State.values())), dice.oneIn(2), dice.oneIn(4));
    }

    /** Whether the log continues each stored snapshot. */
    boolean hasHistory() {
        return keepsLog && state == Application.State.HEAP;
    }
}
