package io.raftkit.spi;

import io.raftkit.consensus.Effect;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write to the log. After a crash the log may have only a prefix of its entries, but an entry survives only together
 * with the hard state and truncation of its write and of all earlier writes.
 *
 * @param hardState the new term and vote; null if they have not changed
 * @param truncateAfter removes the entries after this index first; {@link #NO_TRUNCATION} removes none
 * @param entries appended after the truncation; the first follows the last remaining entry
 */
public record LogWrite(@Nullable HardState hardState, long truncateAfter, List<LogEntry> entries) {
    /** Removes no entries. */
    public static final long NO_TRUNCATION = Effect.Persist.NO_TRUNCATION;

    /** A write that only appends entries. */
    public static LogWrite append(List<LogEntry> entries) {
        return new LogWrite(null, NO_TRUNCATION, entries);
    }
}
