package io.raftkit.bench.compare.manual;

import io.raftkit.bench.compare.report.TextTable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Rounds figures to two significant digits, because measurement windows often differ by a tenth or more. */
final class Rounding {
    /** Matches a number, but not the digits within a name such as p99. */
    private static final String NUMBER = "(?<![\\w.])(\\d+(?:,\\d{3})*(?:\\.\\d+)?)";

    /** A number, perhaps with its range. */
    private static final Pattern FIGURE = Pattern.compile(NUMBER + "(?: \\(" + NUMBER + "-" + NUMBER + "\\))?");

    /** The columns that are not rounded, because they contain settings or exact counts. */
    private static final Set<String> EXACT = Set.of("concurrent", "idle groups", "threads");

    private Rounding() {}

    /**
     * Rounds the figures of a table. Keeps its first row and column, which are names, and the {@link #EXACT} columns.
     */
    static TextTable of(TextTable table) {
        List<List<String>> rows = table.rows();
        TextTable rounded = new TextTable();
        for (int row = 0; row < rows.size(); row++) {
            List<String> cells = new ArrayList<>(rows.get(row));
            for (int column = 1; column < cells.size(); column++) {
                if (row > 0 && !EXACT.contains(rows.getFirst().get(column))) {
                    cells.set(column, of(cells.get(column)));
                }
            }
            rounded.row(cells);
        }
        return rounded;
    }

    /** Rounds each number in a text. */
    static String of(String text) {
        return FIGURE.matcher(text).replaceAll(figure -> {
            if (figure.group(2) == null) {
                return round(figure.group(1));
            }
            String min = round(figure.group(2));
            String max = round(figure.group(3));
            return round(figure.group(1)) + (min.equals(max) ? "" : " (" + min + "-" + max + ")");
        });
    }

    private static String round(String number) {
        BigDecimal value = new BigDecimal(number.replace(",", "")).round(new MathContext(2));
        return String.format(Locale.ROOT, "%,." + Math.max(0, value.scale()) + "f", value);
    }
}
