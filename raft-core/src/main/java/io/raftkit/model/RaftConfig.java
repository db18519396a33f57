package io.raftkit.model;

import io.raftkit.phrases.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server. Immutable; start from {@link #DEFAULTS} or {@link #builder()}. A timeout above a year
 * counts as a year, and a heartbeat interval above a day as a day.
 *
 * @param electionTimeout how long a follower waits for its leader before it starts an election; each wait is random,
 *     between one and two times this value (§5.2); at least 3 heartbeat intervals, 10 recommended
 * @param heartbeatInterval how often a leader without new entries sends a heartbeat
 * @param requestTimeout after this time, the outcome of a proposal is reported as unknown, and a read fails
 * @param maxCommandBytes maximum size of a command
 * @param maxBatchBytes maximum size of the entries that are appended, sent or applied at once; a larger entry is alone
 * @param maxInFlightMessages maximum number of ranges of the log in flight to one follower; a range larger than {@code
 *     maxBatchBytes} is sent as several AppendEntries
 * @param maxInFlightBytes maximum size of entries in flight to one follower, measured as the heap that they take there;
 *     exceeded by at most one message
 * @param maxUncommittedBytes maximum size of the entries that a leader has appended and not yet committed; further
 *     proposals are refused
 * @param maxPendingBytes maximum size of the pending requests of this server's clients; further requests are refused
 * @param logTailBytes maximum heap for recent entries, from which lagging followers are served
 * @param snapshotEntries number of applied entries after which a snapshot is taken; see also {@code snapshotGrowth}
 * @param snapshotLogBytes size of the applied entries after which a snapshot is taken
 * @param trailingEntries number of entries that are kept after a snapshot for slow followers. With the default,
 *     a node with free disk space keeps more, up to the size of the snapshot
 * @param trailingBytes maximum size of those entries
 * @param snapshotChunkBytes size of the pieces in which snapshots are sent
 * @param snapshotWindowBytes maximum number of bytes of a snapshot that a follower has requested and not yet received
 * @param snapshotSendBytesPerSecond maximum rate at which this server sends snapshots, for all receivers together
 * @param snapshotWriteBytesPerSecond maximum rate at which this server writes snapshots of its own state, and
 *     restores a state on disk
 * @param transferLogBytes while a snapshot is being transferred, no new one is taken until the log has grown by this
 *     size since the transfer began; since the last snapshot if free disk space is short or unknown
 * @param forwardProposals whether a follower forwards proposals to the leader or refuses them
 * @param maxClockDrift the fraction by which a clock may run too fast or too slow, from 0 to less than 1; lease reads
 *     rely on it
 * @param compareReplicas whether this server compares its results, events and state with those that the log records,
 *     to report each {@link ReplicaDifference}, and to refuse a replay that changes the past; needs feature level 4
 * @param snapshotGrowth a snapshot also waits until the log has grown by this multiple of the last one's size (diss.
 *     5.1.2), unless the disk needs the space, a restart would take long, or the log is in memory; with 0, only {@code
 *     snapshotEntries} and {@code snapshotLogBytes} count
 */
public record RaftConfig(
        Duration electionTimeout,
        Duration heartbeatInterval,
        Duration requestTimeout,
        int maxCommandBytes,
        int maxBatchBytes,
        int maxInFlightMessages,
        long maxInFlightBytes,
        long maxUncommittedBytes,
        long maxPendingBytes,
        long logTailBytes,
        long snapshotEntries,
        long snapshotLogBytes,
        long trailingEntries,
        long trailingBytes,
        int snapshotChunkBytes,
        long snapshotWindowBytes,
        long snapshotSendBytesPerSecond,
        long snapshotWriteBytesPerSecond,
        long transferLogBytes,
        boolean forwardProposals,
        double maxClockDrift,
        boolean compareReplicas,
        double snapshotGrowth) {

    /** Safe for a local network: elections after 1 to 2 s, heartbeats every 100 ms. */
    public static final RaftConfig DEFAULTS = builder().build();

    private static final int SMALLEST_BATCH = 64;

    public RaftConfig {
        require(
                heartbeatInterval.compareTo(Duration.ZERO) > 0,
                "heartbeatInterval",
                Durations.text(heartbeatInterval),
                "more than zero");
        require(
                electionTimeout.dividedBy(3).compareTo(heartbeatInterval) >= 0,
                "electionTimeout",
                Durations.text(electionTimeout),
                "at least three times heartbeatInterval, " + Durations.text(heartbeatInterval));
        require(
                requestTimeout.compareTo(Duration.ZERO) > 0,
                "requestTimeout",
                Durations.text(requestTimeout),
                "more than zero");
        // Multiples of longer times would overflow the clock's nanoseconds.
        heartbeatInterval = atMostDays(heartbeatInterval, 1);
        electionTimeout = atMostDays(electionTimeout, 365);
        requestTimeout = atMostDays(requestTimeout, 365);
        atLeast("maxCommandBytes", maxCommandBytes, 1);
        atLeast("maxBatchBytes", maxBatchBytes, SMALLEST_BATCH);
        atLeast("maxInFlightMessages", maxInFlightMessages, 1);
        atLeast("maxInFlightBytes", maxInFlightBytes, maxBatchBytes);
        atLeast("maxUncommittedBytes", maxUncommittedBytes, maxCommandBytes);
        atLeast("maxPendingBytes", maxPendingBytes, maxCommandBytes);
        atLeast("logTailBytes", logTailBytes, 0);
        atLeast("snapshotEntries", snapshotEntries, 1);
        atLeast("snapshotLogBytes", snapshotLogBytes, 1);
        atLeast("trailingEntries", trailingEntries, 0);
        atLeast("trailingBytes", trailingBytes, 0);
        atLeast("snapshotChunkBytes", snapshotChunkBytes, SMALLEST_BATCH);
        atLeast("snapshotWindowBytes", snapshotWindowBytes, snapshotChunkBytes);
        atLeast("snapshotSendBytesPerSecond", snapshotSendBytesPerSecond, 1);
        atLeast("snapshotWriteBytesPerSecond", snapshotWriteBytesPerSecond, 1);
        atLeast("transferLogBytes", transferLogBytes, 0);
        require(maxClockDrift >= 0 && maxClockDrift < 1, "maxClockDrift", maxClockDrift, "from 0 to less than 1");
        require(snapshotGrowth >= 0, "snapshotGrowth", snapshotGrowth, "at least 0");
    }

    /** These settings, with commands, batches of entries and pieces of snapshots of at most {@code bytes}. */
    public RaftConfig withPayloadsUpTo(int bytes) {
        return toBuilder()
                .maxCommandBytes(Math.min(maxCommandBytes, bytes))
                .maxBatchBytes(Math.min(maxBatchBytes, bytes))
                .snapshotChunkBytes(Math.min(snapshotChunkBytes, bytes))
                .build();
    }

    /** A builder with the values of these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder()
                .electionTimeout(electionTimeout)
                .heartbeatInterval(heartbeatInterval)
                .requestTimeout(requestTimeout)
                .maxCommandBytes(maxCommandBytes)
                .maxBatchBytes(maxBatchBytes)
                .maxInFlightMessages(maxInFlightMessages)
                .maxInFlightBytes(maxInFlightBytes)
                .maxUncommittedBytes(maxUncommittedBytes)
                .maxPendingBytes(maxPendingBytes)
                .logTailBytes(logTailBytes)
                .snapshotEntries(snapshotEntries)
                .snapshotLogBytes(snapshotLogBytes)
                .trailingEntries(trailingEntries)
                .trailingBytes(trailingBytes)
                .snapshotChunkBytes(snapshotChunkBytes)
                .snapshotWindowBytes(snapshotWindowBytes)
                .snapshotSendBytesPerSecond(snapshotSendBytesPerSecond)
                .snapshotWriteBytesPerSecond(snapshotWriteBytesPerSecond)
                .transferLogBytes(transferLogBytes)
                .forwardProposals(forwardProposals)
                .maxClockDrift(maxClockDrift)
                .compareReplicas(compareReplicas);
        builder.impliedGrowth = snapshotGrowth;
        boolean isDefault = snapshotGrowth == DEFAULTS.snapshotGrowth
                && snapshotEntries == DEFAULTS.snapshotEntries
                && snapshotLogBytes == DEFAULTS.snapshotLogBytes;
        // Unless all three settings have their defaults, set snapshotGrowth explicitly. Later calls of snapshotEntries
        // or snapshotLogBytes then do not change it.
        return isDefault ? builder : builder.snapshotGrowth(snapshotGrowth);
    }

    /** A builder with the default values. */
    public static Builder builder() {
        return new Builder();
    }

    private static Duration atMostDays(Duration time, int days) {
        return time.toDays() < days ? time : Duration.ofDays(days);
    }

    private static void atLeast(String name, long value, long least) {
        require(value >= least, name, value, "at least " + least);
    }

    private static void require(boolean holds, String name, Object value, String expectation) {
        if (!holds) {
            throw new IllegalArgumentException(name + " is " + value + " but must be " + expectation);
        }
    }

    /** Builds a {@link RaftConfig}. Settings that are not set have their default. */
    public static final class Builder {
        private static final int KIB = 1 << 10;
        private static final int MIB = 1 << 20;

        private Duration electionTimeout = Duration.ofSeconds(1);
        private Duration heartbeatInterval = Duration.ofMillis(100);
        private Duration requestTimeout = Duration.ofSeconds(10);
        private int maxCommandBytes = MIB;
        private int maxBatchBytes = MIB;
        private int maxInFlightMessages = 4096;
        private long maxInFlightBytes = 32L * MIB;
        private long maxUncommittedBytes = 64L * MIB;
        private long maxPendingBytes = 64L * MIB;
        private long logTailBytes = 32L * MIB;
        private long snapshotEntries = 100_000;
        private long snapshotLogBytes = 256L * MIB;
        private long trailingEntries = 10_000;
        private long trailingBytes = 64L * MIB;
        private int snapshotChunkBytes = 256 * KIB;
        private long snapshotWindowBytes = 4L * MIB;
        private long snapshotSendBytesPerSecond = Long.MAX_VALUE;
        private long snapshotWriteBytesPerSecond = Long.MAX_VALUE;
        private long transferLogBytes = 1024L * MIB;
        private boolean forwardProposals = true;
        private double maxClockDrift = 0.05;
        private boolean compareReplicas = true;
        private @Nullable Double snapshotGrowth;

        /**
         * The growth factor to use unless {@link #snapshotGrowth} is set, so that the order of the calls does not
         * matter.
         */
        private double impliedGrowth = 4;

        private Builder() {}

        /** See {@link RaftConfig#electionTimeout()}; default 1 s. */
        public Builder electionTimeout(Duration value) {
            electionTimeout = value;
            return this;
        }

        /** See {@link RaftConfig#heartbeatInterval()}; default 100 ms. */
        public Builder heartbeatInterval(Duration value) {
            heartbeatInterval = value;
            return this;
        }

        /** See {@link RaftConfig#requestTimeout()}; default 10 s. */
        public Builder requestTimeout(Duration value) {
            requestTimeout = value;
            return this;
        }

        /** See {@link RaftConfig#maxCommandBytes()}; default 1 MiB. */
        public Builder maxCommandBytes(int value) {
            maxCommandBytes = value;
            return this;
        }

        /** See {@link RaftConfig#maxBatchBytes()}; default 1 MiB. */
        public Builder maxBatchBytes(int value) {
            maxBatchBytes = value;
            return this;
        }

        /** See {@link RaftConfig#maxInFlightMessages()}; default 4096. */
        public Builder maxInFlightMessages(int value) {
            maxInFlightMessages = value;
            return this;
        }

        /** See {@link RaftConfig#maxInFlightBytes()}; default 32 MiB. */
        public Builder maxInFlightBytes(long value) {
            maxInFlightBytes = value;
            return this;
        }

        /** See {@link RaftConfig#maxUncommittedBytes()}; default 64 MiB. */
        public Builder maxUncommittedBytes(long value) {
            maxUncommittedBytes = value;
            return this;
        }

        /** See {@link RaftConfig#maxPendingBytes()}; default 64 MiB. */
        public Builder maxPendingBytes(long value) {
            maxPendingBytes = value;
            return this;
        }

        /** See {@link RaftConfig#logTailBytes()}; default 32 MiB. */
        public Builder logTailBytes(long value) {
            logTailBytes = value;
            return this;
        }

        /**
         * See {@link RaftConfig#snapshotEntries()}; default 100 000. Changes the default of {@code snapshotGrowth} to
         * 0.
         */
        public Builder snapshotEntries(long value) {
            snapshotEntries = value;
            impliedGrowth = 0;
            return this;
        }

        /**
         * See {@link RaftConfig#snapshotLogBytes()}; default 256 MiB. Changes the default of {@code snapshotGrowth} to
         * 0.
         */
        public Builder snapshotLogBytes(long value) {
            snapshotLogBytes = value;
            impliedGrowth = 0;
            return this;
        }

        /**
         * See {@link RaftConfig#snapshotGrowth()}; default 4, or 0 if {@link #snapshotEntries} or {@link
         * #snapshotLogBytes} is called.
         */
        public Builder snapshotGrowth(double value) {
            snapshotGrowth = value;
            return this;
        }

        /** See {@link RaftConfig#trailingEntries()}; default 10 000. */
        public Builder trailingEntries(long value) {
            trailingEntries = value;
            return this;
        }

        /** See {@link RaftConfig#trailingBytes()}; default 64 MiB. */
        public Builder trailingBytes(long value) {
            trailingBytes = value;
            return this;
        }

        /**
         * See {@link RaftConfig#snapshotChunkBytes()}; default 256 KiB. The G1 collector treats arrays of half a region
         * or more (512 KiB if the heap is smaller than 4 GiB) as humongous objects, which cost additional collections.
         */
        public Builder snapshotChunkBytes(int value) {
            snapshotChunkBytes = value;
            return this;
        }

        /** See {@link RaftConfig#snapshotWindowBytes()}; default 4 MiB. */
        public Builder snapshotWindowBytes(long value) {
            snapshotWindowBytes = value;
            return this;
        }

        /** See {@link RaftConfig#snapshotSendBytesPerSecond()}; default unlimited. */
        public Builder snapshotSendBytesPerSecond(long value) {
            snapshotSendBytesPerSecond = value;
            return this;
        }

        /** See {@link RaftConfig#snapshotWriteBytesPerSecond()}; default unlimited. */
        public Builder snapshotWriteBytesPerSecond(long value) {
            snapshotWriteBytesPerSecond = value;
            return this;
        }

        /** See {@link RaftConfig#transferLogBytes()}; default 1 GiB. */
        public Builder transferLogBytes(long value) {
            transferLogBytes = value;
            return this;
        }

        /** See {@link RaftConfig#forwardProposals()}; default true. */
        public Builder forwardProposals(boolean value) {
            forwardProposals = value;
            return this;
        }

        /** See {@link RaftConfig#maxClockDrift()}; default 0.05. */
        public Builder maxClockDrift(double value) {
            maxClockDrift = value;
            return this;
        }

        /** See {@link RaftConfig#compareReplicas()}; default true. */
        public Builder compareReplicas(boolean value) {
            compareReplicas = value;
            return this;
        }

        /**
         * Creates the settings.
         *
         * @throws IllegalArgumentException if a value is invalid; the message names the setting, its value and the
         *     valid range
         */
        public RaftConfig build() {
            return new RaftConfig(
                    electionTimeout,
                    heartbeatInterval,
                    requestTimeout,
                    maxCommandBytes,
                    maxBatchBytes,
                    maxInFlightMessages,
                    maxInFlightBytes,
                    maxUncommittedBytes,
                    maxPendingBytes,
                    logTailBytes,
                    snapshotEntries,
                    snapshotLogBytes,
                    trailingEntries,
                    trailingBytes,
                    snapshotChunkBytes,
                    snapshotWindowBytes,
                    snapshotSendBytesPerSecond,
                    snapshotWriteBytesPerSecond,
                    transferLogBytes,
                    forwardProposals,
                    maxClockDrift,
                    compareReplicas,
                    snapshotGrowth == null ? impliedGrowth : snapshotGrowth);
        }
    }
}
