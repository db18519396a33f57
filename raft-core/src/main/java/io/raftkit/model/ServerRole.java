package io.raftkit.model;

/** The role of a server in its current term. */
public enum ServerRole {
    /** Has an empty log, and is finding out whether to bootstrap a cluster or join one. Takes no part in elections. */
    NEWCOMER,
    /** Follows without a vote: a learner, an observer, or a server that is not a member (diss. 4.2.1). */
    LEARNER,
    /** Responds to candidates and the leader (§5.1). */
    FOLLOWER,
    /** Asks whether it could win an election, without beginning a new term (diss. 9.6). */
    PRE_CANDIDATE,
    /** Requests votes for its term (§5.2). */
    CANDIDATE,
    /** Replicates its log (§5.3). */
    LEADER
}
