package io.raftkit.bench.compare;

/** An invalid command line. The message names the valid input. */
public final class UsageException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public UsageException(String message) {
        super(message);
    }

    /** Runs a check of the user's input, which throws {@link IllegalArgumentException}. */
    static void ifInvalid(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
