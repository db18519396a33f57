package io.raftkit.model;

/**
 * The limits that all groups of a host share. The limits in the {@link RaftConfig} of each group apply as well.
 * Immutable; start from {@link #DEFAULTS} or {@link #builder()}.
 *
 * @param maxGroups maximum number of replicas on the host; a further one is refused
 * @param memoryBytes maximum heap for the queues of all groups: half for pending requests, a quarter for recent
 *     entries, an eighth each for unprocessed messages and published events. A group can take more of a budget only
 *     while it holds less than remains free, but is guaranteed 4 KiB of each budget. State machines and sessions do not
 *     count
 * @param maxInFlightBytes maximum size of the entries in flight to one other host, shared in the same way; each group
 *     can always send one entry
 * @param maxSnapshots how many snapshots are taken at a time, and how many are fetched; other groups wait in turn
 * @param snapshotBytesPerSecond maximum rate at which the host takes and fetches snapshots, and hashes states
 * @param threads how many threads run state machines, listeners and callbacks while none of them blocks
 * @param maxThreads the number to which those threads grow while tasks block; beyond it, other groups wait. The threads
 *     for disk work, and those for snapshots, have the same limit
 */
public record HostLimits(
        int maxGroups,
        long memoryBytes,
        long maxInFlightBytes,
        int maxSnapshots,
        long snapshotBytesPerSecond,
        int threads,
        int maxThreads) {
    /**
     * The default limits. With them, a single busy group has as much room for requests and entries as a standalone
     * node.
     */
    public static final HostLimits DEFAULTS = builder().build();

    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    public HostLimits {
        atLeast("maxGroups", maxGroups, 1);
        atLeast("memoryBytes", memoryBytes, 64 * KIB);
        atLeast("maxInFlightBytes", maxInFlightBytes, 8 * KIB);
        atLeast("maxSnapshots", maxSnapshots, 1);
        atLeast("snapshotBytesPerSecond", snapshotBytesPerSecond, 1);
        atLeast("threads", threads, 1);
        if (maxThreads < threads) {
            throw new IllegalArgumentException(
                    "maxThreads is " + maxThreads + " but must be at least threads, which is " + threads);
        }
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + " but must be at least " + least);
        }
    }

    /** A builder with the default values. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder with these values. */
    public Builder toBuilder() {
        return builder()
                .maxGroups(maxGroups)
                .memoryBytes(memoryBytes)
                .maxInFlightBytes(maxInFlightBytes)
                .maxSnapshots(maxSnapshots)
                .snapshotBytesPerSecond(snapshotBytesPerSecond)
                .threads(threads)
                .maxThreads(maxThreads);
    }

    /** Builds {@link HostLimits}. Limits that are not set have their default. */
    public static final class Builder {
        private int maxGroups = 10_000;
        private long memoryBytes = 256 * MIB;
        private long maxInFlightBytes = 64 * MIB;
        private int maxSnapshots = 2;
        private long snapshotBytesPerSecond = Long.MAX_VALUE;
        private int threads = Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors()));
        private int maxThreads = 256;

        private Builder() {}

        /** See {@link HostLimits#maxGroups()}; default 10,000. */
        public Builder maxGroups(int value) {
            maxGroups = value;
            return this;
        }

        /** See {@link HostLimits#memoryBytes()}; default 256 MiB; at least 64 KiB. */
        public Builder memoryBytes(long value) {
            memoryBytes = value;
            return this;
        }

        /** See {@link HostLimits#maxInFlightBytes()}; default 64 MiB; at least 8 KiB. */
        public Builder maxInFlightBytes(long value) {
            maxInFlightBytes = value;
            return this;
        }

        /** See {@link HostLimits#maxSnapshots()}; default 2. */
        public Builder maxSnapshots(int value) {
            maxSnapshots = value;
            return this;
        }

        /** See {@link HostLimits#snapshotBytesPerSecond()}; default unlimited. */
        public Builder snapshotBytesPerSecond(long value) {
            snapshotBytesPerSecond = value;
            return this;
        }

        /** See {@link HostLimits#threads()}; default the number of processors, but from 2 to 8. */
        public Builder threads(int value) {
            threads = value;
            return this;
        }

        /** See {@link HostLimits#maxThreads()}; default 256. */
        public Builder maxThreads(int value) {
            maxThreads = value;
            return this;
        }

        /**
         * The limits.
         *
         * @throws IllegalArgumentException if a limit is out of its range
         */
        public HostLimits build() {
            return new HostLimits(
                    maxGroups,
                    memoryBytes,
                    maxInFlightBytes,
                    maxSnapshots,
                    snapshotBytesPerSecond,
                    threads,
                    maxThreads);
        }
    }
}
