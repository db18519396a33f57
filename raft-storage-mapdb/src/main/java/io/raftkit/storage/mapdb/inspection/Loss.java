package io.raftkit.storage.mapdb.inspection;

import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.segment.Tail;

/** Descriptions of lost batches. */
public final class Loss {
    private Loss() {}

    /** Describes the loss of the newest batches, which follow {@code last} and reach at least {@code lost}. */
    public static String ofTail(Tail tail, LogId last, LogId lost) {
        return tail.isFollowed()
                ? between(last, lost)
                : "the newest writes, after entry " + last.index() + ", cannot be read, but are marked as durable";
    }

    /**
     * Describes the loss of batches between {@code last}, the last readable entry, and {@code after}, which the next
     * batch follows.
     */
    public static String between(LogId last, LogId after) {
        return after.index() > last.index()
                ? "entries " + (last.index() + 1) + " to " + after.index() + " cannot be read, but later ones can"
                : "a truncation, or a change of term or vote, after entry " + last.index()
                        + " cannot be read, but later writes can";
    }
}
