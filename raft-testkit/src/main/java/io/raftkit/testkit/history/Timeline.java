package io.raftkit.testkit.history;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Draws operations as bars, one a line, sorted by their invocation. Overlapping bars are concurrent operations; their
 * lengths have no other meaning. A bar without an end belongs to an operation that did not return before the end of the
 * drawing. If the text of an operation is too long to stand beside its bar, every bar is drawn below its text.
 */
final class Timeline {
    private static final int MOST_LINES = 40;
    private static final int WIDTH = 60;
    private static final int WIDEST_STEP = 6;
    private static final int LONGEST_BESIDE_BAR = 60;
    private static final int LONGEST_NAME = 500;

    private final List<Operation> shown;
    private final long end;
    private final NavigableMap<Long, Integer> columns = new TreeMap<>();
    private final int width;

    private Timeline(List<Operation> shown, long end) {
        this.shown = shown;
        this.end = end;
        for (Operation operation : shown) {
            columns.put(operation.invoked(), 0);
            if (isClosed(operation)) {
                columns.put(operation.returned(), 0);
            }
        }
        int step = Math.max(1, Math.min(WIDEST_STEP, WIDTH / Math.max(1, columns.size())));
        int column = 0;
        for (var each : columns.entrySet()) {
            each.setValue(column);
            column += step;
        }
        this.width = column;
    }

    /** Draws the operations up to the time {@code end}; if there are too many, only the last ones. */
    static String of(List<Operation> operations, long end) {
        List<Operation> sorted = operations.stream()
                .sorted(Comparator.comparingLong(Operation::invoked).thenComparingLong(Operation::number))
                .toList();
        int hidden = Math.max(0, sorted.size() - MOST_LINES);
        String more = hidden == 0 ? "" : "  ... and " + hidden + " earlier operations:\n";
        return more + new Timeline(sorted.subList(hidden, sorted.size()), end).draw();
    }

    /** Formats an operation, shortened if it is very long. */
    static String name(Operation operation) {
        String name = operation.toString();
        return name.length() <= LONGEST_NAME ? name : name.substring(0, LONGEST_NAME - 4) + " ...";
    }

    private boolean isClosed(Operation operation) {
        return operation.returned() != Operation.NEVER && operation.returned() <= end;
    }

    private String draw() {
        int numbers = widest(operation -> "#" + operation.number());
        int clients = widest(Operation::client);
        int calls = widest(Timeline::name);
        boolean isBelow = calls > LONGEST_BESIDE_BAR;
        StringBuilder text = new StringBuilder();
        for (Operation operation : shown) {
            String start =
                    "  " + pad("#" + operation.number(), numbers) + "  " + pad(operation.client(), clients) + "  ";
            String name =
                    isBelow ? name(operation) + '\n' + " ".repeat(start.length()) : pad(name(operation), calls) + "  ";
            String line = start + name + pad(bar(operation), width + 1) + "  " + moments(operation);
            text.append(line.stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private int widest(Function<Operation, String> column) {
        return shown.stream()
                .mapToInt(each -> column.apply(each).length())
                .max()
                .orElse(0);
    }

    private static String pad(String text, int width) {
        return text + " ".repeat(width - text.length());
    }

    private String bar(Operation operation) {
        int from = columns.getOrDefault(operation.invoked(), 0);
        String before = " ".repeat(from) + "|";
        if (!isClosed(operation)) {
            return before + "-".repeat(Math.max(0, width - from - 1)) + ">";
        }
        int to = columns.getOrDefault(operation.returned(), from);
        return to == from ? before : before + "-".repeat(to - from - 1) + "|";
    }

    private static String moments(Operation operation) {
        String to = operation.returned() == Operation.NEVER ? "" : " " + operation.returned();
        return operation.invoked() + " .." + to;
    }
}
