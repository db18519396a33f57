package io.raftkit.client.admin;

import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.error.UnreachableException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Why an operation has failed. Both ports send the {@link #label}, so no caller needs to read the message. In Java, the
 * code travels with one of the exceptions of the API, whose set is closed.
 */
public enum FailureCode {
    INVALID,
    NOT_ALLOWED,
    NO_GROUP,
    NO_MEMBER,
    /** The request is for a node, but names no group of this host. */
    GROUP_NEEDED,
    GROUP_EXISTS,
    MEMBER_EXISTS,
    /** The member to readmit is not known to have lost its data. */
    NOT_LOST,
    /** The present state, or other work, does not allow it. */
    CONFLICT,
    NOT_RESTORED,
    UNSUPPORTED,
    /** The replica is stored, but has no node. */
    NOT_RUNNING,
    /** The server cannot pass the request on. */
    NO_ADDRESS,
    UNAVAILABLE,
    /** The server has stopped waiting for a change that continues. */
    UNDER_WAY,
    FAILED;

    /** The header of an HTTP response that has the label. */
    public static final String HEADER = "Raftkit-Failure";

    private static final class Mark extends Exception {
        private static final long serialVersionUID = 1;

        private final FailureCode code;

        Mark(FailureCode code) {
            super(code.label(), null, false, false);
            this.code = code;
        }
    }

    /** The name in both protocols, which never changes. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Empty for a label that a later version has added, or none. */
    public static Optional<FailureCode> parse(String label) {
        return Stream.of(values()).filter(code -> code.label().equals(label)).findAny();
    }

    /** Whether the request itself is at fault, so that repeating it would not help. */
    boolean isRefusal() {
        return this != NO_ADDRESS && this != UNAVAILABLE && this != UNDER_WAY && this != FAILED;
    }

    /** A new exception with this code. */
    public RaftException failure(String message) {
        return mark(
                switch (this) {
                    case NO_ADDRESS, UNAVAILABLE -> new UnreachableException(message);
                    case UNDER_WAY -> new OutcomeUnknownException(message);
                    case FAILED -> new StorageException(message);
                    default -> new InvalidRequestException(message);
                });
    }

    /** Gives this code to an exception that is not shared yet. */
    public RaftException mark(RaftException failure) {
        failure.addSuppressed(new Mark(this));
        return failure;
    }

    /** The code that a failure was given. Servers before 0.4.0 send none. */
    public static Optional<FailureCode> given(Throwable failure) {
        return Stream.of(cause(failure).getSuppressed())
                .filter(Mark.class::isInstance)
                .map(mark -> ((Mark) mark).code)
                .findFirst();
    }

    /** The code that a failure was given, or else that of its type. */
    public static FailureCode of(Throwable failure) {
        return given(failure).orElseGet(() -> ofType(cause(failure)));
    }

    private static FailureCode ofType(Throwable cause) {
        if (cause instanceof IllegalArgumentException || cause instanceof InvalidRequestException) {
            return INVALID;
        } else if (cause instanceof IllegalStateException || cause instanceof ConfigurationConflictException) {
            return CONFLICT;
        }
        return cause instanceof RaftException known && known.retry() != RaftException.Retry.NEVER
                ? UNAVAILABLE
                : FAILED;
    }

    /** The failure without the wrapper of a future. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** The message of a failure, with its cause unless it names that. */
    static String reason(Throwable failure) {
        Throwable cause = cause(failure);
        // The message of a FileSystemException may be only the name of the file.
        String what = cause.getMessage() == null || cause instanceof FileSystemException
                ? cause.toString()
                : cause.getMessage();
        String why = cause.getCause() == null ? "" : reason(cause.getCause());
        return what.contains(why) ? what : what + " (" + why + ")";
    }
}
