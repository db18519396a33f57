package io.raftkit.cli.cluster;

import io.raftkit.phrases.Quoting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Text in aligned columns, two spaces apart. */
final class Table {
    private final List<List<String>> rows = new ArrayList<>();

    Table(String... headings) {
        rows.add(List.of(headings));
    }

    /** Appends a note to the last heading. */
    void annotate(String note) {
        List<String> headings = new ArrayList<>(rows.getFirst());
        headings.add(headings.removeLast() + note);
        rows.set(0, headings);
    }

    void add(Object... cells) {
        rows.add(IntStream.range(0, cells.length)
                .mapToObj(i -> Quoting.line(String.valueOf(cells[i])))
                .toList());
    }

    @Override
    public String toString() {
        int[] widths = IntStream.range(0, rows.getFirst().size())
                .map(i ->
                        rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0))
                .toArray();
        return rows.stream()
                .map(row -> IntStream.range(0, widths.length)
                        .mapToObj(i ->
                                row.get(i) + " ".repeat(widths[i] - row.get(i).length()))
                        .collect(Collectors.joining("  "))
                        .stripTrailing())
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
