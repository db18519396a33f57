package io.raftkit.server.setup;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The durations in the flags of tools, such as {@code 500ms}, {@code 60s} and {@code 2m}. */
public final class DurationFlag {
    /** Nine digits at most, which never overflow, even as minutes. */
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m)");

    private DurationFlag() {}

    /** Returns empty if the text is not a duration. */
    public static Optional<Duration> parse(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long amount = Long.parseLong(matcher.group(1));
        return Optional.of(
                switch (matcher.group(2)) {
                    case "ms" -> Duration.ofMillis(amount);
                    case "s" -> Duration.ofSeconds(amount);
                    default -> Duration.ofMinutes(amount);
                });
    }
}
