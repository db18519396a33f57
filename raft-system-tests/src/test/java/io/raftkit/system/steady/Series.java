package io.raftkit.system.steady;

import java.util.List;
import java.util.Locale;

/** At least six samples of one resource, spread evenly over a run. */
record Series(List<Long> samples) {
    static final int SIXTHS = 6;

    /**
     * Whether the median of the last sixth is at most the tolerance above the upper quartile of the third. Caches may
     * fill in the first two sixths. The quartile allows for the sawtooth of log compaction, and unlike a maximum, it
     * lets no single peak hide a leak.
     */
    boolean levelsOff(long tolerance) {
        return percentile(SIXTHS, 50) <= percentile(3, 75) + tolerance;
    }

    /** Median and range of a sixth, counted from 1. */
    String describe(int sixth) {
        return String.format(
                Locale.ROOT, "%,d (%,d-%,d)", percentile(sixth, 50), percentile(sixth, 0), percentile(sixth, 100));
    }

    private long percentile(int sixth, int percent) {
        List<Long> sorted =
                samples.subList((sixth - 1) * samples.size() / SIXTHS, sixth * samples.size() / SIXTHS).stream()
                        .sorted()
                        .toList();
        return sorted.get((sorted.size() - 1) * percent / 100);
    }
}
