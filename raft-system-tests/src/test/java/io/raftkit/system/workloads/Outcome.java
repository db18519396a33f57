package io.raftkit.system.workloads;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the callers of a run have seen. It has no types of the library, so it can leave the class loader of a release.
 *
 * @param loads the calls of each load in the order of their proposal, by the description of the load
 * @param lostLocks the number of lock holders whose session was uncertain at some time
 */
public record Outcome(Map<String, Calls> loads, int lostLocks) {
    /**
     * A proposed command.
     *
     * @param begunNanos the time of its proposal
     * @param nanos the time from then until its answer
     * @param failure the simple name and the message of its exception; null if it has succeeded
     */
    public record Call(
            long begunNanos, long nanos, @Nullable String failure) {}

    /** Calls of one load. */
    public record Calls(List<Call> all) {
        Calls begunSince(long nanos) {
            return new Calls(
                    all.stream().filter(call -> call.begunNanos() >= nanos).toList());
        }

        /** A quantile of the latencies of the successful calls; 0 if there are none. */
        double millis(double quantile) {
            long[] nanos = all.stream()
                    .filter(call -> call.failure() == null)
                    .mapToLong(Call::nanos)
                    .sorted()
                    .toArray();
            return nanos.length == 0 ? 0 : nanos[(int) (quantile * (nanos.length - 1))] / 1e6;
        }

        /** How often each failure has occurred. */
        Map<String, Long> failures() {
            return all.stream()
                    .map(Call::failure)
                    .filter(Objects::nonNull)
                    .collect(Collectors.groupingBy(failure -> failure, TreeMap::new, Collectors.counting()));
        }

        @Override
        public String toString() {
            return "%d calls, median %d ms, p99 %d ms, failures %s"
                    .formatted(all.size(), Math.round(millis(0.5)), Math.round(millis(0.99)), failures());
        }
    }

    Calls of(String load) {
        return Objects.requireNonNull(loads.get(load), load);
    }

    /** The distinct failures of all loads. */
    List<String> failures() {
        return loads.values().stream()
                .flatMap(calls -> calls.failures().keySet().stream())
                .distinct()
                .toList();
    }

    /** Whether no call has failed and no lock was lost. */
    boolean isFlawless() {
        return lostLocks == 0 && failures().isEmpty();
    }
}
