package io.raftkit.client;

import io.raftkit.model.Levels;

/**
 * The versions that a server runs.
 *
 * @param raftKit the version of RaftKit, such as {@code 0.4.0}
 * @param supported the highest feature level and application version that its node supports
 */
public record ServerVersions(String raftKit, Levels supported) {}
