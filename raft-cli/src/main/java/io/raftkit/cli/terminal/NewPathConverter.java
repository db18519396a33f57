package io.raftkit.cli.terminal;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the name of a file or directory to create. Refuses {@code -}, by which users mean standard output. */
public final class NewPathConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        if (text.equals("-")) {
            throw new TypeConversionException(
                    "this command cannot write to standard output: give it a path, or ./- if you mean that name");
        }
        return Path.of(text);
    }
}
