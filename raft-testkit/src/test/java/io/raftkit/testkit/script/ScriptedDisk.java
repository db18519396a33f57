package io.raftkit.testkit.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.consensus.Effect;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A server's disk: the written state, and the durable state that a crash leaves. */
final class ScriptedDisk {
    /** A write that is not durable yet. A compaction becomes durable together with the write before it. */
    private record Write(long sequence, Effect effect) {}

    /** The contents of a disk. */
    private static final class Image {
        HardState hardState = HardState.INITIAL;
        LogId base = LogId.ZERO;
        final List<LogEntry> entries = new ArrayList<>();

        void apply(Effect write) {
            if (write instanceof Effect.ResetLog reset) {
                entries.clear();
                base = reset.lastIncluded();
            } else if (write instanceof Effect.Persist persist) {
                if (persist.hardState() != null) {
                    hardState = persist.hardState();
                }
                entries.removeIf(entry -> entry.index() > persist.truncateAfter());
                entries.addAll(persist.entries());
            } else if (write instanceof Effect.Compact compaction) {
                base = compaction.upTo();
                entries.removeIf(entry -> entry.index() <= compaction.upTo().index());
            }
        }

        LogId last() {
            return entries.isEmpty() ? base : entries.get(entries.size() - 1).id();
        }

        boolean contains(LogId id) {
            long offset = id.index() - base.index() - 1;
            boolean isInLog = offset >= 0 && offset < entries.size();
            return id.equals(isInLog ? entries.get((int) offset).id() : base);
        }

        void become(Image other) {
            hardState = other.hardState;
            base = other.base;
            entries.clear();
            entries.addAll(other.entries);
        }
    }

    private Incarnation incarnation;
    private final Image written = new Image();
    private final Image durable = new Image();
    private final Deque<Write> waiting = new ArrayDeque<>();
    private final Deque<Effect.FetchSnapshot> arriving = new ArrayDeque<>();
    private final IdentityHashMap<LogEntry, Configuration> decoded = new IdentityHashMap<>();
    private long sequence;
    private long version;
    private LogId lost = LogId.ZERO;
    private long lostIndex;

    /** The incarnation whose damaged log this disk has set aside; null if there is none. */
    private @Nullable Incarnation former;

    private @Nullable Snapshot snapshot;

    ScriptedDisk(Incarnation incarnation, HardState hardState, List<LogEntry> entries) {
        this.incarnation = incarnation;
        written.hardState = hardState;
        written.entries.addAll(entries);
        durable.become(written);
    }

    /** The incarnation of a server's first disk, derived from the server's name. */
    static Incarnation firstIncarnation(String server) {
        return new Incarnation(UUID.nameUUIDFromBytes(server.getBytes(UTF_8)));
    }

    void write(long newSequence, Effect effect) {
        sequence = newSequence;
        version++;
        written.apply(effect);
        waiting.add(new Write(newSequence, effect));
    }

    /** Compacts the log. The compaction becomes durable after the writes before it. */
    void compact(Effect.Compact compaction) {
        version++;
        written.apply(compaction);
        waiting.add(new Write(sequence, compaction));
    }

    /**
     * Makes the oldest {@code most} writes durable; returns the sequence number of the last one, or 0 if there was
     * none.
     */
    long sync(int most) {
        long last = 0;
        for (int i = 0; i < most && !waiting.isEmpty(); i++) {
            last = waiting.getFirst().sequence();
            while (!waiting.isEmpty() && waiting.getFirst().sequence() == last) {
                durable.apply(waiting.removeFirst().effect());
            }
        }
        return last;
    }

    /** Makes a part of the oldest pending write durable, as a crash can: all but its last entry. */
    void tear() {
        Write oldest = waiting.peek();
        if (oldest != null
                && oldest.effect() instanceof Effect.Persist whole
                && !whole.entries().isEmpty()) {
            List<LogEntry> part = whole.entries().subList(0, whole.entries().size() - 1);
            durable.apply(new Effect.Persist(whole.sequence(), whole.hardState(), whole.truncateAfter(), part));
        }
    }

    /** Whether a received snapshot is not durable yet. */
    boolean isReceiving() {
        return !arriving.isEmpty();
    }

    /** Changes whenever {@link #log} does. */
    long version() {
        return version;
    }

    /** The configuration in an entry of this disk. */
    Configuration decode(LogEntry entry) {
        return decoded.computeIfAbsent(entry, any -> Configuration.decode(entry.payload()));
    }

    @Nullable
    Snapshot snapshot() {
        return snapshot;
    }

    /** Stores a durable snapshot; the one with the highest index is kept. */
    void snapshot(Snapshot complete) {
        if (snapshot == null || complete.index() > snapshot.index()) {
            snapshot = complete;
        }
    }

    /** Starts to store a received snapshot. */
    void receive(Effect.FetchSnapshot effect) {
        arriving.add(effect);
    }

    /** Makes the oldest pending received snapshot durable, and returns its effect; null if none is pending. */
    Effect.@Nullable FetchSnapshot received() {
        Effect.FetchSnapshot effect = arriving.poll();
        if (effect != null) {
            snapshot(effect.message().snapshot());
        }
        return effect;
    }

    /** The metadata of a snapshot that ends with {@code last}. */
    SnapshotMetadata metadata(LogEntry last) {
        return configurationAt(last.index())
                .map(entry -> new SnapshotMetadata(
                        last.id(), entry.index(), Configuration.decode(entry.payload()), last.timestamp()))
                .orElseGet(() -> {
                    SnapshotMetadata before = Objects.requireNonNull(snapshot).metadata();
                    return new SnapshotMetadata(
                            last.id(), before.configurationIndex(), before.configuration(), last.timestamp());
                });
    }

    /** The last configuration in the log up to {@code index}. */
    private Optional<LogEntry> configurationAt(long index) {
        return written.entries.stream()
                .filter(entry -> entry.type() == EntryType.CONFIGURATION && entry.index() <= index)
                .reduce((earlier, later) -> later);
    }

    /** The incarnation of this disk. */
    Incarnation incarnation() {
        return incarnation;
    }

    HardState hardState() {
        return written.hardState;
    }

    /** The hard state that a crash would leave. */
    HardState durableState() {
        return durable.hardState;
    }

    /** The id of the entry before the first in the log. */
    LogId base() {
        return written.base;
    }

    List<LogEntry> log() {
        return written.entries;
    }

    /** The entries that a crash would leave. */
    List<LogEntry> durableLog() {
        return durable.entries;
    }

    /** Whether the entry is written, in the log or in a snapshot. */
    boolean has(LogId id) {
        return written.contains(id) || (snapshot != null && id.index() <= snapshot.index());
    }

    /** The last entry after a crash. A restart discards a log that lacks the snapshot's last entry. */
    LogId durableLast() {
        return snapshot == null || durable.contains(snapshot.lastIncluded()) ? durable.last() : snapshot.lastIncluded();
    }

    /** The active configuration after a crash; null if there is none. */
    @Nullable
    Configuration durableConfiguration() {
        if (durableLast().equals(durable.last())) {
            for (int i = durable.entries.size() - 1; i >= 0; i--) {
                if (durable.entries.get(i).type() == EntryType.CONFIGURATION) {
                    return decode(durable.entries.get(i));
                }
            }
        }
        return snapshot == null ? null : snapshot.metadata().configuration();
    }

    /** Whether the entry is durable, in the log or in a snapshot. */
    boolean keeps(LogId id) {
        boolean isCovered = id.index() <= durable.base.index() || (snapshot != null && id.index() <= snapshot.index());
        return isCovered || durable.contains(id);
    }

    /** Whether all entries up to {@code index} are durable, in the log or in a snapshot. */
    boolean keepsUpTo(long index) {
        long covered = Math.max(durable.base.index(), snapshot == null ? 0 : snapshot.index());
        int kept = durable.entries.size();
        return index <= covered
                || (kept > 0 && index <= durable.entries.get(kept - 1).index());
    }

    List<LogEntry> read(LogId after, LogId upTo) {
        long first = written.base.index();
        return after.equals(upTo)
                ? List.of()
                : List.copyOf(written.entries.subList((int) (after.index() - first), (int) (upTo.index() - first)));
    }

    /**
     * Replaces the disk with an empty one, which has a new incarnation. With {@code onlyLog}, the snapshot stays, as
     * when a store sets a damaged log aside.
     */
    void wipe(boolean onlyLog) {
        former = onlyLog ? incarnation : null;
        UUID next = UUID.nameUUIDFromBytes(incarnation.value().toString().getBytes(UTF_8));
        incarnation = new Incarnation(next);
        durable.become(new Image());
        lost = LogId.ZERO;
        lostIndex = 0;
        snapshot = onlyLog ? snapshot : null;
        crash();
    }

    void loseLastEntry() {
        lost = durableOrLostLast();
        lostIndex = Math.max(lostIndex, durableLast().index());
        durable.entries.remove(durable.entries.size() - 1);
        crash();
    }

    /** Forgets the terms after that of the last entry, and the votes in them. */
    void forgetLaterTerms() {
        if (durableLast().term() < durable.hardState.term()) {
            durable.hardState = new HardState(durableLast().term(), null);
        }
        crash();
    }

    /** Whether this disk has lost an entry at this index or a later one. */
    boolean hasLost(long index) {
        return index <= lostIndex;
    }

    /** Whether the disk has not regained the entries that it has lost, nor better ones. */
    boolean lacksLostEntries() {
        return lost.compareTo(durableLast()) > 0;
    }

    /** As {@link #durableLast}, but as if {@link #loseLastEntry} had removed nothing. */
    LogId durableOrLostLast() {
        return lost.compareTo(durableLast()) > 0 ? lost : durableLast();
    }

    /** Drops all writes and received snapshots that are not durable. */
    void crash() {
        waiting.clear();
        arriving.clear();
        sequence = 0;
        version++;
        written.become(durable);
    }

    /** The durable log. */
    RecoveredLog recover() {
        RecoveredLog.Scan scan = new RecoveredLog.Scan(incarnation, durable.base);
        if (former != null) {
            scan.follows(former);
        }
        durable.entries.forEach(scan::append);
        scan.hardState(durable.hardState);
        return scan.finish();
    }
}
