package io.raftkit.session;

import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultLostException;
import io.raftkit.model.Bytes;

/**
 * The answer to a {@link SessionRequest}.
 *
 * @param status the outcome of the request
 * @param result the state machine's result if the command was applied, now or before
 */
public record SessionResponse(Status status, Bytes result) {
    /** The outcome of a request. */
    public enum Status {
        /** The request was applied, now or before. */
        DONE(0),
        /** The session does not exist any more, and the command was not applied by this request. */
        EXPIRED(1),
        /**
         * Not applied, because an earlier command of the session has not arrived yet: send both again, in their order.
         */
        TOO_EARLY(2),
        /** Not applied: the client must first acknowledge earlier answers. */
        TOO_MANY_ANSWERS(3),
        /** Not opened: there are too many sessions. */
        TOO_MANY_SESSIONS(4),
        /** The command was not applied, and never will be. */
        SKIPPED(5),
        /** The command was applied or skipped before, and its answer is discarded. See {@link #APPLIED_BEFORE}. */
        ANSWERED(6);

        private static final Status[] ALL = values();

        private final byte code;

        Status(int code) {
            this.code = (byte) code;
        }

        private static Status of(Bytes encoded) {
            for (Status status : ALL) {
                if (!encoded.isEmpty() && encoded.at(0) == status.code) {
                    return status;
                }
            }
            throw new IllegalArgumentException("the bytes are not a valid session response: " + encoded);
        }
    }

    /**
     * The status {@code ANSWERED} with a marker byte, which says that the command was certainly applied. Without the
     * marker, the command may also have been skipped.
     */
    public static final SessionResponse APPLIED_BEFORE =
            new SessionResponse(Status.ANSWERED, Bytes.wrap(new byte[] {1}));

    /** The encoded response to a renewal that is committed, but not applied yet: {@code DONE} with a marker byte. */
    public static final Bytes CONFIRMED = Bytes.wrap(new byte[] {Status.DONE.code, 1});

    /** The encoded response to a command with an empty result. Shared, because servers retain many of these. */
    private static final Bytes DONE_WITHOUT_RESULT = Bytes.wrap(new byte[] {Status.DONE.code});

    /** A response without a result. */
    public SessionResponse(Status status) {
        this(status, Bytes.EMPTY);
    }

    /** The failure for the status {@code ANSWERED}. */
    RaftException noLongerKept() {
        return equals(APPLIED_BEFORE)
                ? new ResultLostException("the command was applied, but its result is no longer kept")
                : new OutcomeUnknownException("the cluster cannot tell whether the command was applied: it is too old,"
                        + " or was sent while the cluster was below feature level 2. Query the state to find out");
    }

    boolean isDone() {
        return status == Status.DONE;
    }

    /** The encoded form: a byte for the status, then the result. */
    public Bytes encode() {
        if (status == Status.DONE && result.isEmpty()) {
            return DONE_WITHOUT_RESULT;
        }
        byte[] encoded = new byte[1 + result.length()];
        encoded[0] = status.code;
        result.copyTo(encoded, 1);
        return Bytes.wrap(encoded);
    }

    /**
     * Decodes the result of {@link #encode}, sharing its bytes.
     *
     * @throws IllegalArgumentException if the bytes are not a response
     */
    public static SessionResponse decode(Bytes encoded) {
        return new SessionResponse(Status.of(encoded), encoded.slice(1));
    }
}
