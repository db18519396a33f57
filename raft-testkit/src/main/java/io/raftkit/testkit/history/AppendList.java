package io.raftkit.testkit.history;

import io.raftkit.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks lists to which clients {@linkplain Call#append append} unique elements and that they {@linkplain Call#read
 * read} as a whole. Takes linear time, because the longest list that was read gives the order of the appends.
 *
 * <p>Every list that was read must be a prefix of the longest one. That gives each operation a position, and an
 * operation that returned before another was invoked must not have a later position. Appended elements that no read
 * returned come last.
 *
 * <p>If lists are too long to be read often, use {@link Call#digest}, which reads only the length and the {@link
 * #digest}, and read the whole list once at the end. The outputs of appends are ignored.
 */
public final class AppendList implements Checker {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    AppendList() {}

    /**
     * The digest of a list after appending an element: FNV-1a over the UTF-16 units of the element's EDN text and a
     * zero.
     *
     * @param before the digest of the list without the element; 0 for an empty list
     */
    public static long digest(long before, @Nullable Object element) {
        long digest = before == 0 ? FNV_OFFSET : before;
        String text = Values.text(Values.of(element)) + '\0';
        for (int i = 0; i < text.length(); i++) {
            digest = (digest ^ text.charAt(i)) * FNV_PRIME;
        }
        return digest;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if there are other calls than append, read and digest, or an element is appended
     *     twice
     */
    @Override
    public Verdict check(History history) {
        Map<String, List<Operation>> lists = new TreeMap<>(Comparator.nullsFirst(Comparator.<String>naturalOrder()));
        for (Operation operation : history.operations()) {
            lists.computeIfAbsent(operation.call().key(), key -> new ArrayList<>())
                    .add(operation);
        }
        Verdict undecided = null;
        for (var list : lists.entrySet()) {
            Verdict verdict = new AppendedList(list.getKey(), list.getValue()).judge();
            if (verdict != null && verdict.result() == Verdict.Result.NOT_LINEARIZABLE) {
                return verdict;
            }
            undecided = undecided == null ? verdict : undecided;
        }
        return undecided != null
                ? undecided
                : Verdict.linearizable("linearizable: " + history.operations().size() + " operations on " + lists.size()
                        + (lists.size() == 1 ? " list" : " lists"));
    }

    /** The operations on one list. */
    private static final class AppendedList {
        /** The position of an append that no read returned. */
        private static final long UNREAD = Long.MAX_VALUE;

        private record Digest(long length, long value) {}

        private record Event(long time, boolean isReturn, Operation operation, long place) {}

        private final @Nullable String key;
        private final List<Operation> operations;
        private final Map<@Nullable Object, Operation> appends = new HashMap<>();
        private final Map<@Nullable Object, Integer> positions = new HashMap<>();
        private List<?> longest = List.of();
        private @Nullable Operation witness;

        AppendedList(@Nullable String key, List<Operation> operations) {
            this.key = key;
            this.operations = operations;
        }

        /** The verdict; null if the operations are linearizable. */
        @Nullable
        Verdict judge() {
            collect();
            Verdict verdict = elements();
            if (verdict == null) {
                verdict = answers();
            }
            return verdict == null ? moments() : verdict;
        }

        private void collect() {
            for (Operation operation : operations) {
                Call call = operation.call();
                switch (call.action()) {
                    case Call.APPEND -> {
                        if (appends.put(call.input(), operation) != null) {
                            throw new IllegalArgumentException(call + " occurs twice: elements must be unique");
                        }
                    }
                    case Call.READ -> {
                        if (operation.outcome() == Outcome.OK
                                && listOf(operation).size() > longest.size()) {
                            longest = listOf(operation);
                            witness = operation;
                        }
                    }
                    case Call.DIGEST -> {}
                    default ->
                        throw new IllegalArgumentException("an append-only list does not support \"" + call + '"');
                }
            }
        }

        private static List<?> listOf(Operation read) {
            if (read.output() == null) {
                return List.of();
            }
            if (read.output() instanceof List<?> list) {
                return list;
            }
            throw new IllegalArgumentException("operation " + read.number() + " does not return a list: " + read);
        }

        /** Checks that every element of the longest list was appended, and is in it once. */
        private @Nullable Verdict elements() {
            for (int i = 0; i < longest.size(); i++) {
                Object element = longest.get(i);
                Operation read = Objects.requireNonNull(witness);
                Operation append = appends.get(element);
                if (append == null) {
                    return wrong(read.returned(), Values.text(element) + " was read, but never appended", read);
                }
                if (append.outcome() == Outcome.FAILED) {
                    return wrong(
                            read.returned(),
                            Values.text(element) + " was read, but its append had no effect",
                            append,
                            read);
                }
                Integer before = positions.put(element, i);
                if (before != null) {
                    return wrong(
                            read.returned(),
                            Values.text(element) + " was appended once, but is at index " + before + " and at index "
                                    + i,
                            append,
                            read);
                }
            }
            return null;
        }

        /** Checks that every successful read returns a prefix of the longest list, or the digest of a prefix. */
        private @Nullable Verdict answers() {
            long[] digests = new long[longest.size() + 1];
            for (int i = 0; i < longest.size(); i++) {
                digests[i + 1] = AppendList.digest(digests[i], longest.get(i));
            }
            for (Operation operation : operations) {
                Verdict verdict = operation.outcome() == Outcome.OK ? answer(operation, digests) : null;
                if (verdict != null) {
                    return verdict;
                }
            }
            return null;
        }

        private @Nullable Verdict answer(Operation operation, long[] digests) {
            Operation read = witness == null ? operation : witness;
            long end = Math.max(operation.returned(), read.returned());
            if (operation.call().action().equals(Call.READ)) {
                List<?> list = listOf(operation);
                for (int i = 0; i < list.size(); i++) {
                    if (!Objects.equals(list.get(i), longest.get(i))) {
                        String what = "at index " + i + " one list has " + Values.text(list.get(i)) + ", another has "
                                + Values.text(longest.get(i));
                        return wrong(end, what, operation, read);
                    }
                }
            } else if (operation.call().action().equals(Call.DIGEST)) {
                Digest digest = digestOf(operation);
                if (digest.length > longest.size()) {
                    return Verdict.undecided(
                            "undecided: a digest covers " + digest.length + " elements, but the longest list"
                                    + " that was read has " + longest.size() + ": read the whole list at the end");
                }
                if (digest.value != digests[(int) digest.length]) {
                    String what = "the digest is not that of the first " + digest.length + " elements";
                    return wrong(end, what, operation, read);
                }
            }
            return null;
        }

        private static Digest digestOf(Operation operation) {
            if (operation.output() instanceof List<?> pair
                    && pair.size() == 2
                    && pair.get(0) instanceof Long length
                    && pair.get(1) instanceof Long value
                    && length >= 0) {
                return new Digest(length, value);
            }
            throw new IllegalArgumentException(
                    "a digest operation must return the length and the digest, found " + operation);
        }

        /** Checks that no operation has an earlier {@link #place} than one that returned before it was invoked. */
        private @Nullable Verdict moments() {
            List<Event> events = new ArrayList<>();
            for (Operation operation : operations) {
                long place = place(operation);
                if (place >= 0) {
                    events.add(new Event(operation.invoked(), false, operation, place));
                    events.add(new Event(operation.returned(), true, operation, place));
                }
            }
            events.sort(Comparator.comparingLong(Event::time).thenComparing(Event::isReturn));
            Event last = null;
            for (Event event : events) {
                if (event.isReturn && (last == null || event.place > last.place)) {
                    last = event;
                } else if (!event.isReturn && last != null && event.place < last.place) {
                    return tooEarly(last.operation, event.operation);
                }
            }
            return null;
        }

        /**
         * The position of an operation in the order. A read of n elements has 2n, between the appends at 2n-1 and 2n+1.
         * An append that took effect but was never read has {@link #UNREAD}. Operations that may have had no effect
         * have -1.
         */
        private long place(Operation operation) {
            boolean isOk = operation.outcome() == Outcome.OK;
            return switch (operation.call().action()) {
                case Call.READ -> isOk ? 2L * listOf(operation).size() : -1;
                case Call.DIGEST -> isOk ? 2 * digestOf(operation).length : -1;
                default -> {
                    Integer position = positions.get(operation.call().input());
                    if (position != null) {
                        yield 2L * position + 1;
                    }
                    yield isOk || operation.outcome() == Outcome.COMMITTED ? UNREAD : -1;
                }
            };
        }

        private Verdict tooEarly(Operation first, Operation second) {
            String why = "#" + second.number() + " was invoked after #" + first.number()
                    + " had returned, but takes effect before it";
            if (isAppend(first) && !isAppend(second)) {
                why += ": it does not return " + Values.text(first.call().input());
            } else if (isAppend(second) && !isAppend(first)) {
                why += ": #" + first.number() + " has already returned its element";
            } else if (isAppend(first)) {
                why += " in the list";
            } else {
                why += ": it returns fewer elements";
            }
            return wrong(second.returned(), why, first, second);
        }

        private static boolean isAppend(Operation operation) {
            return operation.call().action().equals(Call.APPEND);
        }

        private Verdict wrong(long end, String why, Operation... window) {
            List<Operation> shown = new ArrayList<>();
            for (Operation operation : window) {
                if (!shown.contains(operation)) {
                    shown.add(operation);
                }
            }
            if (witness != null && !shown.contains(witness)) {
                shown.add(witness);
            }
            long last = Math.max(end, shown.getLast().returned());
            List<Operation> prefix =
                    operations.stream().filter(each -> each.invoked() <= last).toList();
            String title = (key == null ? "" : '"' + key + "\", ") + "an append-only list";
            return Verdict.not(new Counterexample(key, title, prefix, shown, last, List.of(why)));
        }
    }
}
