package io.raftkit.host;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The identity and the settings of a host.
 *
 * @param deployment the name that all hosts share
 * @param self the host's id and address
 * @param zone the rack or data centre; empty if not set
 * @param config the default settings for the host's groups
 * @param limits for all groups together
 * @param maxLogBytes see {@link LogBound}
 * @param random the source of {@link #newRandom}; not used otherwise, because it is not thread-safe
 */
public record HostSettings(
        GroupId deployment,
        Endpoint self,
        String zone,
        RaftConfig config,
        HostLimits limits,
        long maxLogBytes,
        RandomGenerator random) {
    /** The id of the host, and of each of its nodes. */
    public NodeId id() {
        return self.id();
    }

    /** Creates a random generator for one component of the host. May be called from any thread. */
    public RandomGenerator newRandom() {
        synchronized (random) {
            return new SplittableRandom(random.nextLong());
        }
    }

    /** Names the host in errors and log lines. */
    @Override
    public String toString() {
        return "host " + id();
    }
}
