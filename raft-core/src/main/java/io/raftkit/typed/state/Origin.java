package io.raftkit.typed.state;

/**
 * Which version a snapshot is of.
 *
 * @param version the version in force at its last entry; 0 if its shape is recorded, so that no codec has written it
 * @param isEarlier whether its version is below this node's. Only then is an unknown field a removed one
 */
record Origin(int version, boolean isEarlier) {
    /** Outside a node, as in a unit test. */
    static final Origin UNKNOWN = new Origin(0, true);

    /** Whether a missing field was null, 0 or false: {@code JsonCodec} leaves those out if they have {@code @Since}. */
    boolean omitsIfUnset(Label field) {
        return field.since() > 0 && field.since() <= version;
    }
}
