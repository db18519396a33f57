package io.raftkit.shapes;

/**
 * A difference between two schemas, or between a value and a schema.
 *
 * @param text describes the difference, such as "the field Deposit.note", and for a conflict also the fix. It never
 *     quotes application data
 */
public record Change(Kind kind, String text) {
    /** The effect on a reader that has the newer schema and reads values of the older schema. */
    public enum Kind {
        /** The reader has an additional field, type or constant, or a wider type. It can read all old values. */
        ADDITION,
        /** The reader declares a field as removed, and ignores the field. */
        IGNORED_FIELD,
        /** The reader lacks a field, and ignores the field only in values from earlier application versions. */
        LOST_FIELD,
        /** The reader lacks a type, a constant or a range of numbers, and cannot read values that use them. */
        LOST_VALUE,
        /** The reader would misread old values: a field looks renamed, or its type has changed. */
        CONFLICT
    }
}
