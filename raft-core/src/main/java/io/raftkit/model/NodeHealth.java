package io.raftkit.model;

import java.time.Duration;

/**
 * Whether a node works, and why not.
 *
 * @param isLive whether the node runs. Depends on this process alone: not on other nodes, a leader or a full disk. Only
 *     a restart helps a node that is not live
 * @param isReady whether the node takes part in its cluster and knows a leader, so that it can serve clients
 * @param withoutLeader the time since a leader was last known, or since the node was started; zero if one is known
 * @param reason what is wrong, in one sentence such as {@code n1 has known no leader for 12 s: n2 and n3 are not
 *     connected}; empty if nothing is. A node that is ready may have a problem as well, such as a full disk or a
 *     {@link ReplicaDifference}
 */
public record NodeHealth(boolean isLive, boolean isReady, Duration withoutLeader, String reason) {}
