package io.raftkit.testkit.history;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An operation that a client requests, for example {@code Call.write(3).on("x")}.
 *
 * <p>The factory methods below create the calls that {@link Models} support; {@link #of} creates any other. Inputs and
 * outputs are null, booleans, integers, strings, or lists of these.
 *
 * @param action the operation: lower-case letters, digits and hyphens, starting with a letter
 * @param key the object that it applies to; null if there is only one
 * @param input its argument; null if it has none
 */
public record Call(
        String action, @Nullable String key, @Nullable Object input) {
    static final String READ = "read";
    static final String WRITE = "write";
    static final String CAS = "cas";
    static final String DELETE = "delete";
    static final String ADD = "add";
    static final String REMOVE = "remove";
    static final String CONTAINS = "contains";
    static final String ENQUEUE = "enqueue";
    static final String DEQUEUE = "dequeue";
    static final String APPEND = "append";
    static final String DIGEST = "digest";

    private static final Pattern ACTION = Pattern.compile("[a-z][a-z0-9-]*");

    public Call {
        if (!ACTION.matcher(action).matches()) {
            throw new IllegalArgumentException("an action must be a lower-case letter followed by lower-case letters,"
                    + " digits and hyphens, not \"" + action + '"');
        }
        input = Values.of(input);
    }

    /** A call with any action. */
    public static Call of(String action, @Nullable Object input) {
        return new Call(action, null, input);
    }

    /** The same call on the object with the key {@code otherKey}. */
    public Call on(String otherKey) {
        return new Call(action, otherKey, input);
    }

    /** Returns the contents of an object: a value, a sum, all elements of a set, a list. */
    public static Call read() {
        return of(READ, null);
    }

    /** Sets the value of a register. */
    public static Call write(@Nullable Object value) {
        return of(WRITE, value);
    }

    /** Sets a register to {@code value} if it contains {@code expected}; returns whether it did. */
    public static Call cas(@Nullable Object expected, @Nullable Object value) {
        return of(CAS, Arrays.asList(expected, value));
    }

    /** Clears a register. The output is whether it had a value, or null if the implementation does not report that. */
    public static Call delete() {
        return of(DELETE, null);
    }

    /** Adds a number to a counter, or an element to a set. A counter's output is the new sum, or null if unreported. */
    public static Call add(@Nullable Object what) {
        return of(ADD, what);
    }

    /** Removes an element from a set. The output is whether it was there, or null if that is not reported. */
    public static Call remove(@Nullable Object element) {
        return of(REMOVE, element);
    }

    /** Returns whether an element is in a set. */
    public static Call contains(@Nullable Object element) {
        return of(CONTAINS, element);
    }

    /** Appends an element to a queue. */
    public static Call enqueue(@Nullable Object element) {
        return of(ENQUEUE, element);
    }

    /** Removes the first element of a queue and returns it; returns null if the queue is empty. */
    public static Call dequeue() {
        return of(DEQUEUE, null);
    }

    /** Appends a unique element to a list. */
    public static Call append(@Nullable Object element) {
        return of(APPEND, element);
    }

    /** Returns the length and the {@linkplain AppendList#digest digest} of a list. */
    public static Call digest() {
        return of(DIGEST, null);
    }

    /** For example {@code write 3}, without the key. */
    @Override
    public String toString() {
        return input == null ? action : action + ' ' + Values.shown(input);
    }
}
