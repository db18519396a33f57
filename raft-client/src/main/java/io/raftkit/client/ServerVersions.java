package io.raftkit.client;

import io.raftkit.model.Levels;

/**
 * The versions that a server runs.
 *
 * @param raftKit the version of RaftKit, such as {@code 0.10.0}
 * @param supported the highest feature level and application version that its node supports
 * @param declaredVersion the application version that the server allows the cluster to activate: see
 *     {@code RaftNode.declaredVersion}
 * @param awaitsConfirmation whether the server has caught up, and holds back its new version until an operator confirms
 *     it
 */
public record ServerVersions(String raftKit, Levels supported, int declaredVersion, boolean awaitsConfirmation) {}
