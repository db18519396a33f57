package io.raftkit.client.verdict;

import io.raftkit.model.NodeId;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one replica reports, in the same form for a standalone node and a host.
 *
 * @param leader the leader that it knows, which may be itself
 * @param term 0 from a host before 0.4.0, which reports no term and no index
 * @param reaches whether it has a connection to another member
 */
public record Report(
        State state,
        boolean isOutvoted,
        @Nullable NodeId leader,
        long term,
        long committed,
        long applied,
        Predicate<NodeId> reaches) {
    public static final Report STOPPED = new Report(State.STOPPED, false, null, 0, 0, 0, any -> false);

    /** Whether a replica counts towards a majority. */
    public enum State {
        /** It votes and stores entries, even if its state differs from those of others. */
        WORKING,
        /** It is a member, but lags, hangs or has no leader. */
        TROUBLED,
        /** It is new, emptied or removed, so it cannot know how the group is. */
        OUTSIDE,
        /** Its server answers, but the replica does not run. */
        STOPPED,
        /** It is connected to a member, but has no address at which it can be asked. */
        NOT_ASKED;

        /** The state for a health cause in lower case. Older servers report no cause, so their reason decides. */
        public static State of(boolean isNewcomer, String cause, String reason) {
            State state = switch (cause) {
                case "none", "replicas_differ" -> WORKING;
                case "stopped" -> State.STOPPED;
                case "lost_data", "not_a_member", "removed" -> OUTSIDE;
                case "" -> reason.isEmpty() || beginsWithDifference(reason) ? WORKING : TROUBLED;
                default -> TROUBLED;
            };
            return isNewcomer && state != State.STOPPED ? OUTSIDE : state;
        }

        /** A reason names differences after all problems that keep a replica from working. */
        private static boolean beginsWithDifference(String reason) {
            return reason.matches("(?s)[^;:]* differs? (from|in) .*");
        }
    }

    boolean takesPart() {
        return state == State.WORKING || state == State.TROUBLED;
    }
}
