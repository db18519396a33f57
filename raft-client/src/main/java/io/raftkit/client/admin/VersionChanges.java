package io.raftkit.client.admin;

import io.raftkit.RaftNode;
import io.raftkit.model.Endpoint;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves an operator's request to confirm an application version, so that it becomes active. Works at any member. */
public record VersionChanges(RaftNode node) {
    /** A prefix of the version that requests only a {@link #check}. */
    public static final String DRY_RUN = "check-";

    /** How long a request waits for the activation. Shorter than client timeouts. */
    private static final int ANSWER_SECONDS = 8;

    /** Completes with the version once it is active. Fails with {@link FailureCode#UNDER_WAY} on timeout. */
    public CompletableFuture<Long> confirm(String text) {
        if (text.startsWith(DRY_RUN)) {
            return check(text.substring(DRY_RUN.length()));
        }
        int version = parse(text);
        return node.confirmVersion(version)
                .thenApply(done -> true)
                .completeOnTimeout(false, ANSWER_SECONDS, TimeUnit.SECONDS)
                .thenApply(isActive -> {
                    if (!isActive) {
                        throw FailureCode.UNDER_WAY.failure("application version " + version + " is not in force yet,"
                                + " but may be confirmed: start all members, and repeat the request");
                    }
                    return (long) version;
                });
    }

    private CompletableFuture<Long> check(String text) {
        int version = parse(text);
        return node.checkVersion(version).thenApply(done -> (long) version);
    }

    private static int parse(String text) {
        if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw FailureCode.INVALID.failure("an application version is a number from 0 to " + Integer.MAX_VALUE
                    + ", not " + Endpoint.printable(text));
        }
        return Integer.parseInt(text);
    }
}
