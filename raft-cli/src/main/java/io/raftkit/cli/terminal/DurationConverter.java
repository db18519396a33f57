package io.raftkit.cli.terminal;

import io.raftkit.server.setup.DurationFlag;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 500ms}, {@code 60s} and {@code 2m}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return DurationFlag.parse(text)
                .orElseThrow(
                        () -> new TypeConversionException("'" + text + "' is not a duration such as 500ms, 60s or 2m"));
    }
}
