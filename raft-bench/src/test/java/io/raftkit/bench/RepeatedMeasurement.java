package io.raftkit.bench;

import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.ProposalLostException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.UnreachableException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repeats short measurements of real clusters. If the process is paused or gets no processor for some seconds, the time
 * of a measurement may pass without a request, or the cluster may elect another leader, which ends the measurement.
 * That is rare, so a measurement that fails in this way {@value #MAX_ATTEMPTS} times in a row fails its test.
 */
public final class RepeatedMeasurement {
    private static final int MAX_ATTEMPTS = 3;

    /** Failures of a request whose leader was deposed. */
    private static final Set<Class<?>> LEADER_CHANGES = Set.of(
            NotLeaderException.class,
            ProposalLostException.class,
            OutcomeUnknownException.class,
            ReadTimeoutException.class,
            UnreachableException.class);

    private RepeatedMeasurement() {}

    /** Measures until there is a result, at most {@value #MAX_ATTEMPTS} times. Other failures are thrown. */
    public static <T> T until(Predicate<T> hasResult, Callable<T> measurement) throws Exception {
        @Nullable Exception last = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                T result = measurement.call();
                if (hasResult.test(result)) {
                    return result;
                }
            } catch (Exception e) {
                if (!isLeaderChange(e)) {
                    throw e;
                }
                last = e;
            }
        }
        throw new AssertionError("none of " + MAX_ATTEMPTS + " measurements had a result", last);
    }

    /** Looks at suppressed exceptions, too: JMH puts those of a benchmark there. */
    private static boolean isLeaderChange(@Nullable Throwable failure) {
        return failure != null
                && (LEADER_CHANGES.contains(failure.getClass())
                        || Stream.concat(Stream.ofNullable(failure.getCause()), Arrays.stream(failure.getSuppressed()))
                                .anyMatch(RepeatedMeasurement::isLeaderChange));
    }
}
