package io.raftkit.testkit.simulation.environment;

import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The disk that a log store of the simulation works on, from one start of its node to the next crash or stop.
 *
 * @param view log and disk of the node; the store keeps both up to date
 * @param conditions returns the current latency of the disk
 * @param faults injected faults of the disk
 * @param random decides latencies, and which unsynced writes survive a crash
 * @param observers are notified of each write
 * @param hashes for each entry in the cluster, the hash of the log up to that entry
 */
public record StoreContext(
        NodeView view,
        Supplier<DiskConditions> conditions,
        MachineFaults faults,
        RandomGenerator random,
        Observers observers,
        PrefixHashes hashes) {}
