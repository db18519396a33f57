package io.raftkit.model;

/** The type of a log entry. The codes are part of the format on disk and on the wire. */
public enum EntryType {
    /** The first entry of a leader: commits the entries before it (§8). */
    NO_OP(1),
    /** A command for the state machine. */
    COMMAND(2),
    /** A {@link Configuration}, active as soon as it is appended. */
    CONFIGURATION(3),
    /** A request of a client session, with a command or without. Only from feature level {@link Levels#SESSIONS} on. */
    SESSION(4);

    private final byte code;

    EntryType(int code) {
        this.code = (byte) code;
    }

    /** The byte that encodes this type in a record. */
    public byte code() {
        return code;
    }

    /**
     * The type with this code.
     *
     * @throws IllegalArgumentException if this version does not know the code: such an entry must not be skipped
     */
    public static EntryType of(byte code) {
        return switch (code) {
            case 1 -> NO_OP;
            case 2 -> COMMAND;
            case 3 -> CONFIGURATION;
            case 4 -> SESSION;
            default ->
                throw new IllegalArgumentException(
                        "entry type " + code + " is unknown to this version: a newer one wrote it");
        };
    }
}
