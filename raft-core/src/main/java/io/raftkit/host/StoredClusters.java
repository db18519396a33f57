package io.raftkit.host;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.spi.LogStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clusters of the replicas that are stored and have no node. Thread-safe. */
public final class StoredClusters implements Replicas.Observer {
    private static final Logger LOG = LoggerFactory.getLogger(StoredClusters.class);

    private final HostSettings settings;
    private final HostPorts ports;
    private final SharedPorts shared;
    private final Map<GroupId, ClusterId> clusters = new ConcurrentHashMap<>();

    public StoredClusters(HostSettings settings, HostPorts ports, SharedPorts shared) {
        this.settings = settings;
        this.ports = ports;
        this.shared = shared;
    }

    /** {@link ClusterId#NONE} if the replica has not run since the host's start, and its log does not tell. */
    public ClusterId of(GroupId group) {
        return clusters.getOrDefault(group, ClusterId.NONE);
    }

    /** Looks into the log of a replica. Only while the host starts, when no other thread opens it. */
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
