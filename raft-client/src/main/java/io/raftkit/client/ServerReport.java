package io.raftkit.client;

import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.List;

/**
 * The status that a server reports.
 *
 * @param status its role and log, and the configuration that it knows
 * @param health its health, including any problem
 * @param connected the other members that it is connected to
 */
public record ServerReport(NodeStatus status, NodeHealth health, List<NodeId> connected) {}
