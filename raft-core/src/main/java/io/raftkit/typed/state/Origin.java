package io.raftkit.typed.state;

/**
 * The application version that a snapshot was written for, which decides how missing and unknown fields are read.
 *
 * @param version the active version at the snapshot's last entry; 0 if the state's schema is recorded, which means that
 *     {@code JsonCodec} did not write the snapshot
 * @param isEarlier whether the snapshot's version is below this node's. Only then is an unknown field treated as
 *     removed
 */
record Origin(int version, boolean isEarlier) {
    /** For a snapshot that is read outside a node, as in a unit test. */
    static final Origin UNKNOWN = new Origin(0, true);

    /**
     * Whether the field's absence from the snapshot means null, 0 or false. True for a {@code @Since} field that was
     * already active in the snapshot's version, because {@code JsonCodec} omits such a field when it is unset.
     */
    boolean omitsIfUnset(Label field) {
        return field.since() > 0 && field.since() <= version;
    }
}
