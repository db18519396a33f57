package io.raftkit.storage.mapdb.files;

/** Finds the root cause of a failure, for messages of one line. */
public final class RootCause {
    private RootCause() {}

    /** The message of the innermost cause, such as "No space left on device". */
    public static String of(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = root.getMessage();
        return message == null ? root.toString() : message;
    }
}
