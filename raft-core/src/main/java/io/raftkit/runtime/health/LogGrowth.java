package io.raftkit.runtime.health;

import io.raftkit.model.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Samples of the log's length at recent heartbeats. They show how far a follower is behind, in bytes and in time.
 *
 * <pre>
 *   heartbeat at   1.0 s   1.1 s   1.2 s
 *   last entry        10      20      40    entry 30, the last one that a follower has, came at about 1.15 s
 * </pre>
 */
final class LogGrowth {
    private static final int MAX_SAMPLES = 1024;

    /** The lower limit for a node on a host, which makes 5 KiB of samples for each group. */
    private static final int MAX_SAMPLES_ON_HOST = 128;

    /** The end of the log at a time, and the bytes appended until then. */
    record Sample(long at, long lastIndex, long bytes) {
        private Sample towards(Sample next, long index) {
            double part = (double) (index - lastIndex) / (next.lastIndex - lastIndex);
            return new Sample(at + (long) (part * (next.at - at)), index, bytes + (long) (part * (next.bytes - bytes)));
        }
    }

    /** Oldest first, with strictly increasing {@code lastIndex}. */
    private List<Sample> samples = new ArrayList<>();

    private final int maxSamples;
    private long bytes;

    LogGrowth(boolean isOnHost) {
        maxSamples = isOnHost ? MAX_SAMPLES_ON_HOST : MAX_SAMPLES;
    }

    void appended(List<LogEntry> entries) {
        bytes += LogEntry.sizeBytes(entries);
    }

    /** Records the current length. At {@link #maxSamples}, drops every second sample, so that the oldest is kept. */
    void sample(long now, long lastIndex) {
        while (!samples.isEmpty() && samples.getLast().lastIndex() >= lastIndex) {
            samples.removeLast();
        }
        if (samples.size() == maxSamples) {
            List<Sample> everyOther = new ArrayList<>();
            for (int i = 0; i < samples.size(); i += 2) {
                everyOther.add(samples.get(i));
            }
            samples = everyOther;
        }
        samples.add(new Sample(now, lastIndex, bytes));
    }

    /** When the log ended with {@code index}, approximately; the oldest sample if that is too long ago. */
    Sample at(long index) {
        int later = samples.size() - 1;
        while (later > 0 && samples.get(later - 1).lastIndex() > index) {
            later--;
        }
        Sample next = samples.get(later);
        return later == 0 || next.lastIndex() <= index
                ? next
                : samples.get(later - 1).towards(next, index);
    }
}
