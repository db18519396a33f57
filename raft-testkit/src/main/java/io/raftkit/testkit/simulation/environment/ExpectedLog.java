package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The contents that a log store under test must recover. */
final class ExpectedLog {
    /**
     * All contents that the last crash or stop may have left; the first one contains exactly the acknowledged writes.
     */
    private List<LogImage> possible = new ArrayList<>(List.of(new LogImage()));

    /** The highest index up to which the store was allowed to compact its log. */
    private long compacted;

    private @Nullable Incarnation incarnation;

    /** Records the contents that are possible after a crash or stop. */
    void recordPossible(List<LogImage> images, long compactedTo) {
        possible = List.copyOf(images);
        compacted = Math.max(compacted, compactedTo);
    }

    /**
     * Returns the element of {@link #possible} that matches the log that the store has recovered. It keeps the
     * entries that the store has compacted.
     *
     * @throws Violation if the store recovered anything else
     */
    LogImage matchingContent(RecoveredLog found, List<LogEntry> entries) {
        if (incarnation != null && !incarnation.equals(found.incarnation())) {
            throw new Violation("Log Store", "the store did not recover its incarnation " + incarnation);
        }
        incarnation = found.incarnation();
        for (LogImage image : possible) {
            if (isFound(image, found, entries)) {
                return image;
            }
        }
        LogImage durable = possible.getFirst();
        throw new Violation(
                "Log Store",
                "the recovered log does not match the writes before the crash: found entries "
                        + (found.base().index() + 1) + " to " + found.lastIndex() + ", " + found.hardState()
                        + "; durable before the crash were entries up to " + durable.last() + ", "
                        + durable.hardState());
    }

    private boolean isFound(LogImage image, RecoveredLog found, List<LogEntry> entries) {
        LogId base = found.base();
        return image.hardState().equals(found.hardState())
                && base.index() <= Math.max(image.base().index(), compacted)
                && image.reaches(base.index())
                && image.idAt(base.index()).equals(base)
                && image.read(base.index(), Long.MAX_VALUE, Long.MAX_VALUE).equals(entries);
    }
}
