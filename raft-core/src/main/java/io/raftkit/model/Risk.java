package io.raftkit.model;

import java.util.Locale;
import java.util.stream.Stream;

/**
 * A lasting condition that endangers the data or its availability, although the node may still serve. Risks do not
 * affect liveness or readiness: for those, see {@link NodeHealth}.
 *
 * @param kind the kind, for programs and metrics
 * @param description what is wrong, where, and how to repair it
 */
public record Risk(Kind kind, String description) {

    /** The kinds of risks. Later versions may add more. */
    public enum Kind {
        /** Snapshots cannot be taken, sent or stored. */
        SNAPSHOTS_FAIL,

        /** A stored file is corrupt. */
        DAMAGE,

        /** The state machines of members have given different results: see {@link ReplicaDifference}. */
        REPLICAS_DIFFER,

        /** Another cluster lists this server as a member, or one of this server's peers belongs to another cluster. */
        OTHER_CLUSTER,

        /** A voter is gone or has no replica, so the cluster tolerates one failure fewer. */
        VOTER_GONE,

        /**
         * A member keeps the cluster from activating a newer version, because of its setting {@code newestFeatures} or
         * {@code holdVersion}, or because it is not upgraded yet. Raises no alert: see {@link #isAlarm}.
         */
        VERSION_HELD,

        /** A member has held a version back for an hour, and {@code newestFeatures} does not explain that. */
        UPGRADE_STUCK,

        /** A certificate or the access tokens cannot be reloaded, or a certificate is about to expire. */
        CREDENTIALS,

        /** The state may be wrong, for example because committed commands could not be read and were skipped. */
        STATE_IN_DOUBT,

        /** The node was set up in a way that is unsafe in production, but may be intended. Raises no alert. */
        SETUP,

        /** Any other condition, or a kind that a newer server has reported and this version does not know. */
        OTHER;

        /** Whether an operator should act. Only such a risk changes the exit code of {@code raftkit status}. */
        public boolean isAlarm() {
            return this != VERSION_HELD && this != SETUP;
        }

        /** The name in JSON and metrics, such as {@code snapshots_fail}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The kind with this {@link #label}, or {@link #OTHER}. */
        public static Kind ofLabel(String label) {
            return Stream.of(values())
                    .filter(kind -> kind.label().equals(label))
                    .findAny()
                    .orElse(OTHER);
        }
    }
}
