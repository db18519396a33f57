package io.raftkit.host;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.phrases.Log;
import io.raftkit.spi.LogStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the cluster ids of replicas that are stored but not running. Thread-safe. */
public final class StoredClusters implements Replicas.Observer {
    private static final Log LOG = Log.of(StoredClusters.class);

    private final HostSettings settings;
    private final HostPorts ports;
    private final SharedPorts shared;
    private final Map<GroupId, ClusterId> clusters = new ConcurrentHashMap<>();

    public StoredClusters(HostSettings settings, HostPorts ports, SharedPorts shared) {
        this.settings = settings;
        this.ports = ports;
        this.shared = shared;
    }

    /**
     * Returns the cluster id, or {@link ClusterId#NONE} if the replica has not been closed since the host started and
     * {@link #read} has found no configuration in its log.
     */
    public ClusterId of(GroupId group) {
        return clusters.getOrDefault(group, ClusterId.NONE);
    }

    /** Reads the cluster id from a replica's log. Call only during host startup, when no other thread opens the log. */
    public void read(GroupId group) {
        try (LogStore log = ports.log().open(group)) {
            log.recover(new LogStore.Context(group, settings.id(), shared.disk()))
                    .configurations()
                    .forEach(entry -> clusters.put(
                            group, Configuration.decode(entry.payload()).clusterId()));
        } catch (RuntimeException e) {
            LOG.debug("{} cannot read the cluster of group {}", settings, group, e);
        }
    }

    @Override
    public void closed(Replica replica) {
        clusters.put(
                replica.group(),
                replica.node().monitor().status().configuration().clusterId());
    }

    @Override
    public void removed(GroupId group) {
        clusters.remove(group);
    }
}
