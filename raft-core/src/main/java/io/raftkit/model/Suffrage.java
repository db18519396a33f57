package io.raftkit.model;

/**
 * Whether a member's votes and acknowledgements count (diss. 4.2.1). The codes are part of the format on disk and on
 * the wire.
 */
public enum Suffrage {
    /** Votes and acknowledgements count. */
    VOTER(1),
    /**
     * Receives all entries and serves reads, but does not count. The leader makes it a voter as soon as it has caught
     * up, unless the cluster has {@code keepVoters} voters already, in which case the learner remains a spare.
     */
    LEARNER(2),
    /** Receives all entries and serves reads, but does not count until an administrator changes it. */
    OBSERVER(3);

    private final byte code;

    Suffrage(int code) {
        this.code = (byte) code;
    }

    /** The byte that encodes this value. */
    public byte code() {
        return code;
    }

    /**
     * The suffrage with this code.
     *
     * @throws IllegalArgumentException if this version does not know it
     */
    public static Suffrage of(byte code) {
        return switch (code) {
            case 1 -> VOTER;
            case 2 -> LEARNER;
            case 3 -> OBSERVER;
            default -> throw new IllegalArgumentException("suffrage " + code + " is unknown to this version");
        };
    }
}
