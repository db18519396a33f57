package io.raftkit.bench.scenario;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a command-line argument as a whole number from 1 to 999999999. */
final class Positive implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new TypeConversionException("expected a whole number from 1 to 999999999, not " + text);
        }
        return Integer.valueOf(text);
    }
}
