package io.raftkit.server.setup;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The durations in settings and in the flags of tools, such as {@code 500ms}, {@code 1.5s} and {@code 2h}. */
public final class DurationFlag {
    private static final long SECOND = 1_000_000_000L;
    private static final Map<String, Long> NANOS =
            Map.of("us", 1_000L, "ms", 1_000_000L, "s", SECOND, "m", 60 * SECOND, "h", 3_600 * SECOND);

    /** The seconds of a duration have at most this many bits, so that {@link Duration#toMillis} cannot overflow. */
    private static final int MAX_SECONDS_BITS = 52;

    private DurationFlag() {}

    /** Returns empty if the text is not a duration. */
    public static Optional<Duration> parse(String text) {
        return Amounts.parse(text, NANOS)
                .map(nanos -> nanos.divideAndRemainder(BigInteger.valueOf(SECOND)))
                .filter(parts -> parts[0].bitLength() <= MAX_SECONDS_BITS)
                .map(parts -> Duration.ofSeconds(parts[0].longValue(), parts[1].longValue()));
    }
}
