package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.CommandStamp;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * State Machine Safety: if a node has committed an entry at an index, no other node ever commits a different entry
 * there (Figure 3). Keeps the committed log for other oracles.
 */
public final class CommittedLog implements Observer {
    /**
     * A committed entry.
     *
     * @param command the command that it applies; null if it applies none
     * @param commands number of commands up to this entry
     */
    private record Committed(
            LogEntry entry,
            long hash,
            long seenInTerm,
            @Nullable Bytes command,
            long commands) {}

    private final List<Committed> committed = new ArrayList<>();
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();

    /**
     * For index 0 and the end of each gap of indexes, the number of entries up to it. An index in a gap stands for the
     * recovery before the gap.
     */
    private final NavigableMap<Long, Integer> origins = new TreeMap<>(Map.of(0L, 0));

    private final ExpectedCommands expected = new ExpectedCommands();

    /** The highest index that any node knows to be committed. */
    public long lastIndex() {
        return origins.lastKey() + committed.size() - origins.lastEntry().getValue();
    }

    /** The number of committed entries. */
    public long size() {
        return committed.size();
    }

    /** The committed entry at {@code index}. */
    LogEntry entry(long index) {
        return at(index).entry;
    }

    /** The hash of all committed entries up to {@code index}; 0 for index 0. */
    long hashAt(long index) {
        return index == 0 ? 0 : at(index).hash;
    }

    /** The number of commands that the entries up to {@code index} apply. */
    public long commandsUpTo(long index) {
        return index == 0 ? 0 : at(index).commands;
    }

    /** All committed configurations by log index. */
    public NavigableMap<Long, Configuration> configurations() {
        return configurations;
    }

    /** The highest index that was certainly committed before {@code term}. */
    long lastIndexBefore(long term) {
        int count = committed.size();
        while (count > 0 && committed.get(count - 1).seenInTerm >= term) {
            count--;
        }
        return count == 0 ? 0 : committed.get(count - 1).entry.index();
    }

    private Committed at(long index) {
        Map.Entry<Long, Integer> origin = Objects.requireNonNull(origins.floorEntry(index));
        Map.Entry<Long, Integer> next = origins.higherEntry(index);
        long count = origin.getValue() + index - origin.getKey();
        return committed.get(Math.toIntExact(next == null ? count : Math.min(count, next.getValue())) - 1);
    }

    /** Only the entry of a recovery, a configuration that begins a term, may be followed by a gap, and only by one. */
    @Override
    public void reset(NodeView node, LogId lastIncluded) {
        if (lastIncluded.index() - lastIndex() < PrefixHashes.MIN_GAP || committed.size() < 2) {
            return;
        }
        LogEntry last = entry(lastIndex());
        if (last.index() == lastIndex()
                && last.type() == EntryType.CONFIGURATION
                && last.term() == lastIncluded.term()
                && last.term() > entry(last.index() - 1).term()) {
            origins.put(lastIncluded.index(), committed.size());
        }
    }

    /**
     * Checks a starting node only if its commit index exceeds {@link #lastIndex()}. That happens after a disaster
     * recovery, which commits the whole log of the surviving node. Other nodes start with entries that were committed
     * before, and are not checked: their log may differ if a later snapshot is about to replace it.
     */
    @Override
    public void started(NodeView node, NodeStatus status) {
        if (status.commitIndex() > lastIndex()) {
            check(node, status);
        }
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (after.commitIndex() != before.commitIndex()) {
            check(node, after);
        }
    }

    private void check(NodeView node, NodeStatus status) {
        LogImage log = node.log();
        long end = Math.min(status.commitIndex(), log.last().index());
        compare(node, Math.min(end, lastIndex()));
        if (log.base().index() > lastIndex()) {
            throw new Violation(
                    "State Machine Safety",
                    node.id() + " compacted its log up to " + log.base() + ", which no node committed");
        }
        for (long index = lastIndex() + 1; index <= end; index++) {
            add(log.entry(index), log.hashAt(index), status.term());
        }
    }

    private void add(LogEntry entry, long hash, long term) {
        Bytes command = expected.next(entry);
        if (command != null && !configurations.isEmpty()) {
            command = CommandStamp.strip(
                    command, configurations.lastEntry().getValue().levels());
        }
        long commands = commandsUpTo(lastIndex()) + (command == null ? 0 : 1);
        committed.add(new Committed(entry, hash, term, command, commands));
        if (entry.type() == EntryType.CONFIGURATION) {
            configurations.put(entry.index(), Configuration.decode(entry.payload()));
        }
    }

    private void compare(NodeView node, long index) {
        LogImage log = node.log();
        if (log.reaches(index) && log.hashAt(index) != hashAt(index)) {
            LogId expected = index == 0 ? LogId.ZERO : entry(index).id();
            throw new Violation(
                    "State Machine Safety",
                    node.id() + " committed " + log.idAt(index) + " at an index where another node had committed "
                            + expected + ", or their logs differ before it");
        }
    }

    @Override
    public void applied(NodeView node, AppliedCommand applied) {
        long index = applied.context().index();
        if (index > lastIndex()) {
            throw new Violation(
                    "State Machine Safety", node.id() + " applied entry " + index + ", which no node committed");
        }
        LogEntry entry = entry(index);
        Bytes expectedCommand = at(index).command;
        if (expectedCommand == null) {
            throw new Violation(
                    "Exactly Once",
                    node.id() + " applied a command at " + index + ", where none may be applied: its session has"
                            + " applied it before, has ended, or lacks the command before it");
        }
        if (entry.term() != applied.context().term() || !expectedCommand.equals(applied.command())) {
            throw new Violation(
                    "State Machine Safety",
                    node.id() + " applied a different command at " + index + "@"
                            + applied.context().term() + " than the committed one: " + entry);
        }
    }
}
