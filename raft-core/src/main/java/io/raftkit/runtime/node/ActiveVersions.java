package io.raftkit.runtime.node;

import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The application version to which a host with {@code holdVersion} can roll back: the highest that is active in one of
 * its groups. Groups that run different versions count as different applications. Thread-safe.
 */
public final class ActiveVersions {
    private final Map<Integer, Integer> byOwnVersion = new ConcurrentHashMap<>();

    /**
     * Records a group's active application version, for a node on a host with {@code holdVersion}. Ignores a
     * configuration that has no version or feature level yet, or does not list this node.
     */
    public void record(NodeSettings node, Configuration configuration) {
        Levels active = configuration.levels();
        if (isHeldOnHost(node) && !active.equals(Levels.NONE) && configuration.concerns(node.self())) {
            byOwnVersion.merge(node.levels().application(), active.application(), Math::max);
        }
    }

    /** The highest version with which this node's group can begin without preventing a rollback. */
    public int ofNewGroup(NodeSettings node) {
        int own = node.levels().application();
        return byOwnVersion.getOrDefault(own, own);
    }

    /** Excludes standalone nodes, which share {@link HostServices#STANDALONE} and must not affect each other. */
    private static boolean isHeldOnHost(NodeSettings node) {
        return node.holdsVersion() && node.limits().isShared();
    }
}
