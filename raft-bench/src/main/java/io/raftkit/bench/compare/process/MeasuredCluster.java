package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.measurement.Roles;
import io.raftkit.bench.compare.measurement.Setup;
import java.util.List;
import java.util.Optional;

/** A running cluster, as the process with the load sees it. */
public interface MeasuredCluster extends AutoCloseable {
    /**
     * Waits until a leader has committed {@code command}. Returns the requesters for the load: the leader itself, or
     * remote clients that are connected to it.
     */
    List<Requester> awaitRequesters(byte[] command) throws Exception;

    /** Throws if a member has failed or ended. */
    void requireNoFailure();

    /** The processes of the members by their present roles; empty if all members run in one process. */
    Optional<Roles> roles(Setup setup) throws InterruptedException;

    @Override
    void close();
}
