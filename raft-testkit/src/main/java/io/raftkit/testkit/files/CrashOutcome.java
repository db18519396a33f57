package io.raftkit.testkit.files;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/** Determines which changes that were not durable survive a crash. */
interface CrashOutcome {
    int SECTOR_BYTES = 512;

    /** No change survives. */
    CrashOutcome NOTHING = new CrashOutcome() {
        @Override
        public boolean keepsChange() {
            return false;
        }

        @Override
        public boolean[] keptSectors(int sectors) {
            return new boolean[sectors];
        }

        @Override
        public int keptOf(int bytes) {
            return 0;
        }
    };

    /** All changes survive. */
    CrashOutcome EVERYTHING = new CrashOutcome() {
        @Override
        public boolean keepsChange() {
            return true;
        }

        @Override
        public boolean[] keptSectors(int sectors) {
            boolean[] all = new boolean[sectors];
            Arrays.fill(all, true);
            return all;
        }

        @Override
        public int keptOf(int bytes) {
            return bytes;
        }
    };

    /** Whether an atomic change survives. */
    boolean keepsChange();

    /** The sectors of a write that survive. */
    boolean[] keptSectors(int sectors);

    /** How many of the {@code bytes} written to a sector survive; asked for the last of each run of kept sectors. */
    int keptOf(int bytes);

    /** Each change survives, or not, at random. */
    static CrashOutcome drawnFrom(RandomGenerator random) {
        return new CrashOutcome() {
            @Override
            public boolean keepsChange() {
                return random.nextBoolean();
            }

            @Override
            public boolean[] keptSectors(int sectors) {
                boolean[] kept = new boolean[sectors];
                boolean prefix = random.nextBoolean();
                int end = random.nextInt(sectors + 1);
                for (int i = 0; i < sectors; i++) {
                    kept[i] = prefix ? i < end : random.nextBoolean();
                }
                return kept;
            }

            @Override
            public int keptOf(int bytes) {
                return random.nextInt(4) == 0 ? random.nextInt(bytes + 1) : bytes;
            }
        };
    }
}
