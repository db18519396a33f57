package io.raftkit.runtime.checksum;

import io.raftkit.machines.Events;
import io.raftkit.model.Bytes;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.StateMachine;
import jakarta.inject.Inject;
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
 *   checksum   unknown    unknown             at(768)      at(800)
 * </pre>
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

    private final boolean isEnabled;
    private final CRC32C crc = new CRC32C();

    /** The checksums of the latest complete runs, in a ring. */
    private final LongRing runs;

    private final int keptRuns;

    /** For each of the latest entries, the checksum of its run up to it, in a ring. */
    private final LongRing entries;

    /** The first index of the first run (block of {@link #RUN} entries) that this node applies from its start. */
    private long firstWhole = 1;

    private long lastApplied;
    private long ignoredUpTo;
    private long sum;

    @Inject
    RunChecksums(NodeSettings settings) {
        this(settings.config().compareReplicas(), settings.limits().isShared() ? KEPT_RUNS_ON_HOST : KEPT_RUNS);
    }

    /** Creates checksums that stay unknown unless they are enabled. */
    public RunChecksums(boolean isEnabled) {
        this(isEnabled, KEPT_RUNS);
    }

    private RunChecksums(boolean isEnabled, int keptRuns) {
        this.isEnabled = isEnabled;
        this.keptRuns = keptRuns;
        this.runs = new LongRing(keptRuns);
        this.entries = new LongRing(KEPT_ENTRIES);
    }

    /** The first index of the run (block of {@link #RUN} entries) that contains {@code index}. */
    public static long startOfRun(long index) {
        return ((index - 1) & -RUN) + 1;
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
        mix((long) length << Integer.SIZE | crc.getValue());
    }

    private void mix(long word) {
        long product = (sum ^ word) * MULTIPLIER;
        sum = (product ^ (product >>> Integer.SIZE)) + 1;
    }

    /** Records the checksum up to the entry at {@code index}. Called after each applied entry, of any type. */
    public void applied(long index) {
        if (!isEnabled) {
            return;
        }
        mix(index);
        lastApplied = index;
        entries.put(index, sum | 1);
        if ((index & (RUN - 1)) == 0) {
            runs.put(index / RUN, sum | 1);
            sum = 0;
        }
    }

    /** Discards all checksums and continues after {@code index}, as when a snapshot has replaced the state. */
    public void restored(long index) {
        firstWhole = startOfRun(index + RUN);
        lastApplied = index;
        sum = 0;
        runs.clear();
        entries.clear();
    }

    /** Treats the checksums up to {@code index} as unknown, because the state there was found equal or was accepted. */
    public void ignoreUpTo(long index) {
        ignoredUpTo = index;
    }

    public long lastApplied() {
        return lastApplied;
    }

    /** The first entry of the oldest run whose checksum is known, or will be. */
    public long firstKnown() {
        return Math.max(firstWhole, startOfRun(lastApplied + 1) - (long) keptRuns * RUN);
    }

    /** The checksum of the entries from the start of a run up to {@code index}, or {@link #UNKNOWN}. */
    public long at(long index) {
        if (!isEnabled || index < firstKnown() || index <= ignoredUpTo || index > lastApplied) {
            return UNKNOWN;
        }
        if (index % RUN == 0) {
            return runs.get(index / RUN);
        }
        return lastApplied - index < KEPT_ENTRIES ? entries.get(index) : UNKNOWN;
    }
}
