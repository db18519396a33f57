package io.raftkit.bench.compare;

import io.raftkit.server.setup.DurationFlag;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** The rules of all command lines: the last value of a repeated option counts, and an error takes one line. */
public final class Parser {
    /** Names, separated by commas. Unlike a list, they are replaced when their option is repeated. */
    record Names(List<String> all) {}

    /** Whole numbers, separated by commas. */
    record Numbers(List<Integer> all) {}

    private Parser() {}

    /** The parser of a command and its subcommands. */
    public static CommandLine of(Object command) {
        return new CommandLine(command)
                .registerConverter(Duration.class, Parser::time)
                .registerConverter(Names.class, text -> new Names(split(text)))
                .registerConverter(Numbers.class, Parser::numbers)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(100)
                .setParameterExceptionHandler((e, arguments) -> refuse(e))
                .setExecutionExceptionHandler((e, line, parsed) -> {
                    if (e instanceof UsageException) {
                        return refuse(new ParameterException(line, e.getMessage()));
                    }
                    throw e;
                });
    }

    private static int refuse(ParameterException e) {
        e.getCommandLine().getErr().println("error: " + e.getMessage() + "; see '--help'");
        return CommandLine.ExitCode.USAGE;
    }

    private static List<String> split(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    private static Numbers numbers(String text) {
        try {
            return new Numbers(split(text).stream().map(Integer::valueOf).toList());
        } catch (NumberFormatException e) {
            throw new TypeConversionException("expected whole numbers, separated by commas, not " + text);
        }
    }

    private static Duration time(String text) {
        return DurationFlag.parse(text)
                .orElseThrow(
                        () -> new TypeConversionException("expected a duration such as 300ms, 5s or 2m, not " + text));
    }
}
