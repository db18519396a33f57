package io.raftkit.model;

/**
 * A member with other results or events than other members for the same entries, or with another state. Its state may
 * be wrong. See {@link RaftConfig#compareReplicas()}.
 *
 * @param node the member: one of the minority or, if there is no majority, any of those that were compared
 * @param firstIndex the first entry of the range in which the difference was found
 * @param lastIndex the last entry of that range
 * @param description one sentence, such as {@code n3 differs from n1 and n2 in the results or events of entries 257 to
 *     512}
 */
public record ReplicaDifference(NodeId node, long firstIndex, long lastIndex, String description) {}
