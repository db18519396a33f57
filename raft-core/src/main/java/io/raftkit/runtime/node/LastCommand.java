package io.raftkit.runtime.node;

import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.session.SessionRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the last entry of a log that may be a command. It never reads the store, so that a host with a hanging disk
 * still reports its status. An entry whose type is unknown counts as a command.
 */
final class LastCommand {
    private LastCommand() {}

    /** Skips configurations, and the no-op that begins each term. */
    static LogId in(RecoveredLog log) {
        Set<Long> others = new HashSet<>();
        log.configurations().forEach(entry -> others.add(entry.index()));
        log.termStarts().stream()
                .filter(start -> start.term() > log.base().term())
                .forEach(start -> others.add(start.index()));
        long index = log.lastIndex();
        while (index > log.base().index() && others.contains(index)) {
            index--;
        }
        long term = log.base().term();
        for (LogId start : log.termStarts()) {
            term = start.index() <= index ? start.term() : term;
        }
        return new LogId(term, index);
    }

    /** The result after a write. Its term is 0, for unknown, if the write only truncates the last command. */
    static LogId after(LogId before, long truncateAfter, List<LogEntry> appended) {
        for (int i = appended.size() - 1; i >= 0; i--) {
            LogEntry entry = appended.get(i);
            if (entry.type() == EntryType.COMMAND
                    || (entry.type() == EntryType.SESSION && SessionRequest.hasCommand(entry.payload()))) {
                return entry.id();
            }
        }
        return before.index() <= truncateAfter ? before : new LogId(0, truncateAfter);
    }
}
