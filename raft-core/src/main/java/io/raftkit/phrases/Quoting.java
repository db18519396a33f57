package io.raftkit.phrases;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Keeps names and paths plain text: in a line of a log or terminal, and in a command that an operator pastes. */
public final class Quoting {
    /** Characters that could forge a line, or change how a terminal shows it. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+:,./-][\\w@%+:,./=-]*");

    /** Characters that a shell interprets even between double quotes. */
    private static final Pattern EXPANDED = Pattern.compile("[$`\"\\\\!]");

    private Quoting() {}

    /** Escapes control and format characters as JSON does, so a line of JSON keeps its meaning. */
    public static String line(String text) {
        return UNPRINTABLE.matcher(text).replaceAll(found -> {
            StringBuilder escaped = new StringBuilder();
            found.group()
                    .chars()
                    .forEach(c -> escaped.append("\\\\u").append(HexFormat.of().toHexDigits((char) c)));
            return escaped.toString();
        });
    }

    /** The path as one argument of a command, which cannot be taken for an option. */
    public static String argument(Path path) {
        String text = path.toString();
        return argument(text.startsWith("-") ? "." + File.separator + text : text);
    }

    /** The text as one argument of a command. Prefers double quotes, which the shells of Windows know too. */
    public static String argument(String text) {
        String portable = text.replace(File.separatorChar, '/');
        if (PLAIN_WORD.matcher(portable).matches()) {
            return text;
        }
        if (!UNPRINTABLE.matcher(text).find()) {
            return EXPANDED.matcher(portable).find() ? "'" + text.replace("'", "'\\''") + "'" : '"' + text + '"';
        }
        // Only this form of quotes can name a line break without containing one.
        StringBuilder escaped = new StringBuilder("$'");
        for (byte each : text.getBytes(UTF_8)) {
            boolean isPlain = each >= ' ' && each <= '~' && each != '\'' && each != '\\';
            escaped.append(isPlain ? Character.toString(each) : String.format("\\%03o", each & 0xFF));
        }
        return escaped.append('\'').toString();
    }
}
