package io.raftkit.bench.compare.report;

import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.measurement.Measurement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * Statistics over the rounds in which one library ran the same scenario. Failed rounds do not count.
 *
 * @param rounds one measurement for each round
 */
public record RoundStatistics(List<Measurement> rounds) {
    /** Median and range of a value over the rounds. */
    public record Spread(double median, double min, double max) {
        public static Spread of(double[] values) {
            double[] sorted = values.clone();
            Arrays.sort(sorted);
            int middle = sorted.length / 2;
            double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
            return new Spread(median, sorted[0], sorted[sorted.length - 1]);
        }
    }

    public RoundStatistics {
        rounds = List.copyOf(rounds);
    }

    /** Whether there is a round without a failure. {@link #median} and {@code spread} need one. */
    public boolean hasSucceeded() {
        return rounds.stream().anyMatch(Measurement::succeeded);
    }

    Spread spread(ToDoubleFunction<Measurement> value) {
        return Spread.of(rounds.stream()
                .filter(Measurement::succeeded)
                .mapToDouble(value)
                .toArray());
    }

    public double median(ToDoubleFunction<Measurement> value) {
        return spread(value).median();
    }

    /** A value relative to that of another library, for each round in which both have it. */
    DoubleStream ratiosTo(RoundStatistics other, ToDoubleFunction<Measurement> value) {
        return rounds.stream()
                .filter(own -> own.succeeded() && value.applyAsDouble(own) >= 0)
                .flatMapToDouble(own -> other.rounds.stream()
                        .filter(theirs -> theirs.succeeded() && theirs.round() == own.round())
                        .mapToDouble(value)
                        .filter(theirs -> theirs > 0)
                        .map(theirs -> value.applyAsDouble(own) / theirs));
    }

    /**
     * Throughput relative to the fastest other library in the same round, not counting {@link RemoteLibrary#ECHO}.
     *
     * @param self name of this library
     * @param all statistics of all libraries, by name
     * @return {@code null} if there is no round in which this library and another one succeeded
     */
    public @Nullable Spread ratioToBest(String self, Map<String, RoundStatistics> all) {
        double[] ratios = rounds.stream()
                .filter(Measurement::succeeded)
                .flatMapToDouble(own -> {
                    OptionalDouble best = all.entrySet().stream()
                            .filter(entry -> !entry.getKey().equals(self)
                                    && !entry.getKey().equals(RemoteLibrary.ECHO))
                            .flatMap(entry -> entry.getValue().rounds().stream())
                            .filter(other -> other.succeeded() && other.round() == own.round())
                            .mapToDouble(Measurement::perSecond)
                            .filter(perSecond -> perSecond > 0)
                            .max();
                    return best.stream().map(other -> own.perSecond() / other);
                })
                .toArray();
        return ratios.length == 0 ? null : Spread.of(ratios);
    }
}
