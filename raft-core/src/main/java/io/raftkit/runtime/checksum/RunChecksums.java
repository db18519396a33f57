package io.raftkit.runtime.checksum;

import io.raftkit.machines.Events;
import io.raftkit.model.Bytes;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.StateMachine;
import jakarta.inject.Inject;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Checksums of the results and events of the entries that this node has applied. The log is cut into runs at fixed
 * indexes, and each run begins a new checksum, so nodes can compare a run wherever each of them began to apply. Used on
 * the apply loop.
 *
 * <pre>
 *   entries    1 .. 256 | 257 .. 300 .. 512 | 513 .. 768 | 769 .. 800
 *                         snapshot ^                          applied ^
 *   checksum   unknown               at(512)       at(768)      at(800)
 * </pre>
 *
 * <p>A snapshot stores its {@link Position} within a run. A version may change results, so the rest of that run is
 * comparable only with the version that began it.
 *
 * <p>The length of a run and the arithmetic are part of the protocol: a change would be a false alarm in every upgrade.
 */
@NodeScope
public final class RunChecksums {
    /** Entries in a run. */
    public static final int RUN = 256;

    /**
     * Stands for the checksum of entries that this node has not applied, or has forgotten. No real checksum has this
     * value.
     */
    public static final long UNKNOWN = 0;

    private static final int KEPT_RUNS = 8192;

    /**
     * How many checksums of runs a node on a host keeps: 16 KiB per group, which still covers one second at peak
     * throughput.
     */
    private static final int KEPT_RUNS_ON_HOST = 2048;

    private static final int KEPT_ENTRIES = 1024;

    /** Odd, so that a multiplication loses no bits: 2^64 divided by the golden ratio. */
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private static final int NO_VERSION = -1;

    /**
     * The running checksums after one entry.
     *
     * @param version the application version that has computed {@code sum}; negative if none has computed all of it
     * @param total the checksum of the runs before, since the last change of levels
     */
    public record Position(int version, long sum, long total, long lastChange) {
        public static final Position NONE = new Position(NO_VERSION, 0, 0, 0);

        public void writeTo(DataOutputStream target) throws IOException {
            target.writeInt(version);
            target.writeLong(sum);
            target.writeLong(total);
            target.writeLong(lastChange);
        }

        public static Position readFrom(DataInputStream source) throws IOException {
            return new Position(source.readInt(), source.readLong(), source.readLong(), source.readLong());
        }
    }

    private final int ownVersion;
    private final boolean isEnabled;
    private final CRC32C crc = new CRC32C();

    /** The checksums of the latest complete runs, in a ring. */
    private final LongRing runs;

    private final int keptRuns;

    /** For each of the latest entries, the checksum of its run up to it, in a ring. */
    private final LongRing entries;

    private long firstKnown = 1;

    /** The end of the run that {@link #otherVersion} has begun. */
    private long otherUpTo;

    private int otherVersion;
    private long restoredIndex;
    private long lastChange;
    private long total;
    private long lastApplied;
    private long sum;

    @Inject
    RunChecksums(NodeSettings settings) {
        this(
                settings.config().compareReplicas(),
                settings.levels().application(),
                settings.limits().isShared() ? KEPT_RUNS_ON_HOST : KEPT_RUNS);
    }

    /** Creates checksums that stay unknown unless they are enabled. */
    public RunChecksums(boolean isEnabled) {
        this(isEnabled, 0, KEPT_RUNS);
    }

    private RunChecksums(boolean isEnabled, int ownVersion, int keptRuns) {
        this.ownVersion = ownVersion;
        this.isEnabled = isEnabled;
        this.keptRuns = keptRuns;
        this.runs = new LongRing(keptRuns);
        this.entries = new LongRing(KEPT_ENTRIES);
    }

    /** The first index of the run (block of {@link #RUN} entries) that contains {@code index}. */
    public static long startOfRun(long index) {
        return ((index - 1) & -RUN) + 1;
    }

    /** Records that the entry being applied calls the state machine. */
    public void changes() {
        lastChange = lastApplied + 1;
    }

    /** Adds the {@code comparedPart} of the current entry's result to the checksum. */
    public void addResult(StateMachine machine, Bytes command, Bytes result) {
        if (isEnabled) {
            add(comparedPart(machine, command, result), 0);
        }
    }

    /**
     * The part of a result to compare. If the application throws, every node falls back to the whole result: a
     * comparison must never stop a node.
     */
    private static Bytes comparedPart(StateMachine machine, Bytes command, Bytes result) {
        try {
            return Objects.requireNonNull(machine.comparedPart(command, result));
        } catch (RuntimeException e) {
            return result;
        }
    }

    /**
     * Adds an event of the entry that is being applied, without the name of its state machine: during an upgrade, only
     * some nodes may have wrapped the state machine in {@code StateMachines}.
     */
    public void addEvent(Bytes event) {
        if (isEnabled) {
            add(event, Events.lengthOfAddress(event));
        }
    }

    private void add(Bytes bytes, int from) {
        int length = bytes.length() - from;
        crc.reset();
        if (length > 0) {
            bytes.update(crc, from, length);
        }
        sum = mix(sum, (long) length << Integer.SIZE | crc.getValue());
    }

    private static long mix(long checksum, long word) {
        long product = (checksum ^ word) * MULTIPLIER;
        return (product ^ (product >>> Integer.SIZE)) + 1;
    }

    /** Records the checksum up to the entry at {@code index}. Called after each applied entry, of any type. */
    public void applied(long index) {
        lastApplied = index;
        if (!isEnabled) {
            return;
        }
        sum = mix(sum, index);
        entries.put(index, sum | 1);
        if ((index & (RUN - 1)) == 0) {
            runs.put(index / RUN, sum | 1);
            total = mix(total, sum);
            sum = 0;
        }
    }

    /**
     * Lets no earlier entry count in later checksums. All members do that after the same entry.
     *
     * @param resetsFingerprint true at new levels, since a snapshot from before may have no {@link Position}
     */
    public void restart(boolean resetsFingerprint) {
        total = resetsFingerprint ? 0 : mix(total, sum);
        sum = 0;
        firstKnown = Math.min(firstKnown, lastApplied + 1);
        otherUpTo = Math.min(otherUpTo, lastApplied);
    }

    public Position position() {
        boolean isMixed = lastApplied < otherUpTo && lastChange > restoredIndex;
        int version = lastApplied < otherUpTo ? otherVersion : ownVersion;
        return new Position(isEnabled && !isMixed ? version : NO_VERSION, sum, total, lastChange);
    }

    /** Discards all checksums and continues after {@code index}, as when a snapshot has replaced the state. */
    public void restored(long index, Position stored) {
        boolean isOwn = stored.version() == ownVersion || (stored.version() >= 0 && stored.sum() == 0);
        firstKnown = index + 1;
        otherUpTo = isOwn ? 0 : startOfRun(index + RUN) - 1;
        otherVersion = stored.version();
        restoredIndex = index;
        lastApplied = index;
        lastChange = stored.lastChange();
        sum = stored.sum();
        total = stored.total();
        runs.clear();
        entries.clear();
    }

    public long lastApplied() {
        return lastApplied;
    }

    /** The last entry that has called the state machine. */
    public long lastChange() {
        return lastChange;
    }

    /** A checksum of all entries since the last change of levels, for a checkpoint; 0 if it is unknown. */
    public int fingerprint() {
        return isEnabled ? (int) mix(total, sum) | 1 : 0;
    }

    /** The first entry whose checksum is known, or will be. */
    public long firstKnown() {
        return Math.max(firstKnown, startOfRun(lastApplied + 1) - (long) keptRuns * RUN);
    }

    /** The checksum of the entries from the start of a run up to {@code index}, or {@link #UNKNOWN}. */
    public long at(long index) {
        return at(index, ownVersion);
    }

    /** Like {@link #at(long)}, to compare with the checksum of a member that runs this application version. */
    public long at(long index, int version) {
        if (!isEnabled
                || index < firstKnown()
                || index > lastApplied
                || (index <= otherUpTo && version != otherVersion)) {
            return UNKNOWN;
        }
        if (index % RUN == 0) {
            return runs.get(index / RUN);
        }
        return lastApplied - index < KEPT_ENTRIES ? entries.get(index) : UNKNOWN;
    }
}
