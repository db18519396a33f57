package io.raftkit.deployment;

import io.raftkit.phrases.Phrase;

/**
 * Recognizes the problems of an empty replica that waiting does not solve. Leaders and hosts of all releases send them
 * only as text.
 */
public final class Refusals {
    private Refusals() {}

    /** Whether the text says that a member refused the replica's join request. {@link Step.Move} may still add it. */
    public static boolean mayNotJoin(String problem) {
        return Phrase.MAY_NOT_JOIN.isIn(problem);
    }

    /** Whether the text says that a join was refused for too low a feature level or application version. */
    public static boolean isTooOld(String problem) {
        return mayNotJoin(problem) && Phrase.TOO_OLD.isIn(problem);
    }

    /** Whether the text says that {@code neverBootstrap} forbids the replica to bootstrap a group. */
    public static boolean mayNotBegin(String problem) {
        return Phrase.NEVER_BOOTSTRAPS.isIn(problem);
    }
}
