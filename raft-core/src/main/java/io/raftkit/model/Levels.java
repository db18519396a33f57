package io.raftkit.model;

/**
 * The feature level (the version of RaftKit's own rules) and the application version that every member of a cluster
 * supports. Part of the {@link Configuration}, so all servers change it at the same entry. Neither number ever
 * decreases: entries and snapshots written since then need it.
 *
 * @param features 0 to {@link #NEWEST}; each level includes those below it
 * @param application the lowest version that the applications on all members have declared
 */
public record Levels(int features, int application) {
    /**
     * The feature level from which the log has entries of the type {@link EntryType#SESSION}, and snapshots begin with
     * the sessions. Like every level, it is activated as soon as all members support it.
     */
    public static final int SESSIONS = 1;

    /**
     * The feature level from which entries are applied by revised rules, for instance those for typed commands and for
     * state machines that share a log. Earlier entries keep the effect that they had.
     */
    public static final int REVISED_RULES = 2;

    /**
     * The feature level from which the cluster records the schemas of its commands and state, and a held
     * version can be confirmed. The cluster also decides the timeouts of locks.
     */
    public static final int SHAPES = 3;

    /**
     * The feature level from which the members compare their results and states through the log, and record the
     * schemas of results and events, and the names of removed state machines.
     */
    public static final int EVIDENCE = 4;

    /** The highest feature level that this version of RaftKit supports. */
    public static final int NEWEST = EVIDENCE;

    /**
     * Feature level 0 and application version 0: those of a cluster's first entry.
     */
    public static final Levels NONE = new Levels(0, 0);

    public Levels {
        if (features < 0 || application < 0) {
            throw new IllegalArgumentException("levels must not be negative: " + features + ", " + application);
        }
    }

    /** Whether both the feature level and the application version are at least those of {@code other}. */
    public boolean covers(Levels other) {
        return features >= other.features && application >= other.application;
    }

    /** The minimum of the two feature levels, with the minimum of the two application versions. */
    public Levels lowest(Levels other) {
        return new Levels(Math.min(features, other.features), Math.min(application, other.application));
    }

    /** The maximum of the two feature levels, with the maximum of the two application versions. */
    public Levels highest(Levels other) {
        return new Levels(Math.max(features, other.features), Math.max(application, other.application));
    }
}
