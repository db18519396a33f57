package io.raftkit.server.setup;

import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A message that mentions settings. Their names are filled in later, in the user's {@link Spelling}.
 *
 * @param template a constant, in which {@code {directory}} is a setting, and {@code {}} the next value
 * @param values shown as they are, or explanations themselves
 */
public record Explanation(String template, List<Object> values) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w*)}");

    public static Explanation of(String template, Object... values) {
        return new Explanation(template, List.of(values));
    }

    /** Only the name of a setting. */
    public static Explanation naming(String setting) {
        return of("{" + setting + "}");
    }

    public String in(Spelling spelling) {
        Iterator<Object> rest = values.iterator();
        return PLACEHOLDER.matcher(template).replaceAll(place -> {
            Object part = place.group(1).isEmpty() ? rest.next() : spelling.of(place.group(1));
            return Matcher.quoteReplacement(part instanceof Explanation inner ? inner.in(spelling) : part.toString());
        });
    }

    /** The text for the command line. */
    @Override
    public String toString() {
        return in(Spelling.FLAGS);
    }
}
