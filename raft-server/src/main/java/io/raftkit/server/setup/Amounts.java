package io.raftkit.server.setup;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a number with a unit, such as {@code 1.5s} or {@code 64 MiB}. */
public final class Amounts {
    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?([A-Za-z]*)");

    private Amounts() {}

    /**
     * The amount in base units; empty if the text is malformed, or is not a whole number of base units.
     *
     * @param units how many base units each unit has
     */
    public static Optional<BigInteger> parse(String text, Map<String, Long> units) {
        Matcher matcher = AMOUNT.matcher(text);
        return Optional.ofNullable(matcher.matches() ? units.get(matcher.group(2)) : null)
                .map(unit -> new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit)))
                .filter(amount -> amount.stripTrailingZeros().scale() <= 0)
                .map(BigDecimal::toBigInteger);
    }
}
