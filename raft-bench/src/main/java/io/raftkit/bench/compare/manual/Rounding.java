package io.raftkit.bench.compare.manual;

import io.raftkit.bench.compare.report.TextTable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Rounds figures to two significant digits, because rounds often differ by a tenth or more. */
final class Rounding {
    private static final MathContext DIGITS = new MathContext(2);

    /** Not the digits of a name such as p99. */
    private static final Pattern NUMBER = Pattern.compile("(?<![\\w.])\\d+(,\\d{3})*(\\.\\d+)?");

    /** Columns of settings and exact counts. */
    private static final Set<String> EXACT = Set.of("concurrent", "idle groups", "failovers", "threads");

    private Rounding() {}

    /** Rounds the figures of a table. Its first row and column are names. */
    static TextTable of(TextTable table) {
        List<List<String>> rows = table.rows();
        TextTable rounded = new TextTable();
        for (int row = 0; row < rows.size(); row++) {
            List<String> cells = new ArrayList<>(rows.get(row));
            for (int column = 1; column < cells.size(); column++) {
                if (row > 0 && !EXACT.contains(rows.get(0).get(column))) {
                    cells.set(column, of(cells.get(column)));
                }
            }
            rounded.row(cells);
        }
        return rounded;
    }

    /** Rounds each number in a text. */
    static String of(String text) {
        return NUMBER.matcher(text).replaceAll(number -> {
            BigDecimal value = new BigDecimal(number.group().replace(",", "")).round(DIGITS);
            return String.format(Locale.ROOT, "%,." + Math.max(0, value.scale()) + "f", value);
        });
    }
}
