package io.raftkit.bench.compare.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A table as Markdown. The first row has the names of the columns. Columns of numbers are aligned to the right, and
 * columns without any text below their name are left out.
 */
public final class TextTable {
    private static final Pattern NUMBER = Pattern.compile("[0-9].*|unknown|");

    private final List<List<String>> rows = new ArrayList<>();

    public TextTable row(List<String> cells) {
        rows.add(cells.stream().map(cell -> cell.replace("|", "/")).toList());
        return this;
    }

    public TextTable row(String... cells) {
        return row(List.of(cells));
    }

    /** All rows, padded to equal length, without the columns that have no text below their name. */
    public List<List<String>> rows() {
        int columns = rows.stream().mapToInt(List::size).max().orElse(0);
        int[] shown = IntStream.range(0, columns)
                .filter(column -> rows.size() == 1
                        || rows.stream()
                                .skip(1)
                                .anyMatch(row -> !cell(row, column).isEmpty()))
                .toArray();
        return rows.stream()
                .map(row -> IntStream.of(shown)
                        .mapToObj(column -> cell(row, column))
                        .toList())
                .toList();
    }

    private static String cell(List<String> row, int column) {
        return column < row.size() ? row.get(column) : "";
    }

    /** Whether a column of {@link #rows} contains numbers, or texts that begin with one. */
    static boolean isNumeric(List<List<String>> rows, int column) {
        return rows.stream()
                .skip(1)
                .allMatch(row -> NUMBER.matcher(row.get(column)).matches());
    }

    @Override
    public String toString() {
        List<List<String>> shown = rows();
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < shown.size(); i++) {
            text.append(line(shown, shown.get(i), ' '));
            if (i == 0) {
                text.append(line(shown, Collections.nCopies(shown.getFirst().size(), ""), '-'));
            }
        }
        return text.toString();
    }

    /** One row, padded with {@code filler} to the widths of the columns. */
    private static String line(List<List<String>> rows, List<String> row, char filler) {
        StringBuilder line = new StringBuilder("|");
        for (int i = 0; i < row.size(); i++) {
            int column = i;
            int width = rows.stream()
                    .mapToInt(each -> each.get(column).length())
                    .max()
                    .orElse(0);
            String padding =
                    String.valueOf(filler).repeat(width - row.get(column).length());
            boolean isRight = isNumeric(rows, column);
            line.append(' ').append(isRight ? padding + row.get(column) : row.get(column) + padding);
            line.append(isRight && filler == '-' ? ':' : ' ').append('|');
        }
        return line.append('\n').toString();
    }
}
