package io.raftkit.deployment;

/**
 * Recognizes the problems of an empty replica that waiting does not solve. Leaders and hosts of all releases send them
 * only as text, so these phrases must not change.
 */
public final class Refusals {
    private Refusals() {}

    /** Whether a member has refused the replica's own request to join. A move may still add the replica. */
    public static boolean mayNotJoin(String problem) {
        return problem.contains(" may not join: ");
    }

    /** Whether the replica's host runs an older version than the group uses. */
    public static boolean isTooOld(String problem) {
        return mayNotJoin(problem) && problem.contains(" understands only ");
    }

    /** Whether the replica's settings forbid it to begin a group. */
    public static boolean mayNotBegin(String problem) {
        return problem.contains(" with neverBootstrap ");
    }
}
