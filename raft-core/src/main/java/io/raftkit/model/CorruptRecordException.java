package io.raftkit.model;

/** A record cannot be decoded: its length, checksum or content is invalid, or its format version is unknown. */
public final class CorruptRecordException extends Exception {
    private static final long serialVersionUID = 1;

    public CorruptRecordException(String message) {
        super(message);
    }
}
