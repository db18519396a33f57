package io.raftkit.client.admin;

import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.error.UnreachableException;
import io.raftkit.phrases.Causes;
import java.nio.file.FileSystemException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why an operation has failed. HTTP and the client port both send the {@link #label}, so no caller needs to parse the
 * message. In Java, the code is attached to an API exception as a suppressed exception, because the set of exception
 * types is closed.
 */
public enum FailureCode {
    INVALID,
    NOT_ALLOWED,
    NO_GROUP,
    NO_MEMBER,
    /** The request needs a group, because the server is a multi-group host, but specifies none. */
    GROUP_NEEDED,
    GROUP_EXISTS,
    MEMBER_EXISTS,
    /** The member to readmit is not known to have lost its data. */
    NOT_LOST,
    /** The request conflicts with the current state or with another running operation. */
    CONFLICT,
    NOT_RESTORED,
    UNSUPPORTED,
    /** The replica is stored, but not running. */
    NOT_RUNNING,
    /** The server cannot forward the request, because it does not know the target's address. */
    NO_ADDRESS,
    UNAVAILABLE,
    /** The server has stopped waiting for a change that continues. */
    UNDER_WAY,
    FAILED;

    /** The name of the HTTP response header that carries the {@link #label}. */
    public static final String HEADER = "Raftkit-Failure";

    private static final class Mark extends Exception {
        private static final long serialVersionUID = 1;

        private final FailureCode code;

        Mark(FailureCode code) {
            super(code.label(), null, false, false);
            this.code = code;
        }
    }

    /** This code's name over HTTP and at the client port. It must never change. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a label. Returns empty if the label is empty or unknown, such as one from a later release. */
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

    /** Attaches this code to an exception. This modifies the exception, so it must not be shared yet. */
    public RaftException mark(RaftException failure) {
        failure.addSuppressed(new Mark(this));
        return failure;
    }

    /** The code that {@link #mark} has attached to a failure, if any. */
    public static Optional<FailureCode> given(Throwable failure) {
        return Stream.of(Causes.of(failure).getSuppressed())
                .filter(Mark.class::isInstance)
                .map(mark -> ((Mark) mark).code)
                .findFirst();
    }

    /** The code attached to a failure, or else the default code for its exception type. */
    public static FailureCode of(Throwable failure) {
        return given(failure).orElseGet(() -> ofType(Causes.of(failure)));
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

    /** The message of a failure, followed by the message of its cause unless that is already included. */
    static String reason(Throwable failure) {
        Throwable cause = Causes.of(failure);
        // The message of a FileSystemException may be only the name of the file.
        String what = cause.getMessage() == null || cause instanceof FileSystemException
                ? cause.toString()
                : cause.getMessage();
        String why = cause.getCause() == null ? "" : reason(cause.getCause());
        return what.contains(why) ? what : what + " (" + why + ")";
    }
}
