package io.raftkit.shapes;

/**
 * A difference between two shapes, or between a value and a shape.
 *
 * @param text what differs, such as "the field Deposit.note"; for a conflict, also how to mend it. Quotes no value
 */
public record Change(Kind kind, String text) {
    /** How a reader with the later shape fares with values of the earlier one. */
    public enum Kind {
        /** It has a further field, type or constant, or a wider type, and reads all values. */
        ADDITION,
        /** It lacks a field that it declares as removed, and ignores it. */
        IGNORED_FIELD,
        /** It lacks a field, which it ignores only in values of earlier versions. */
        LOST_FIELD,
        /** It lacks a type, a constant or a range of numbers, and cannot read values that use them. */
        LOST_VALUE,
        /** It would read values wrongly: a field looks renamed, or its type has changed. */
        CONFLICT
    }
}
