package io.raftkit.model;

/** A record is corrupt: its length is impossible or its checksum does not match. */
public final class CorruptRecordException extends Exception {
    private static final long serialVersionUID = 1;

    public CorruptRecordException(String message) {
        super(message);
    }
}
