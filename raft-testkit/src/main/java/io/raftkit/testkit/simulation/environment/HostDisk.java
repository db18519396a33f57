package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.GroupId;
import java.util.Optional;
import java.util.function.Function;

/** The disk of a host, which outlasts its processes. */
public interface HostDisk {
    /**
     * Creates the shared log of the next process.
     *
     * @param replicas returns the {@link StoreContext} of a replica that is being opened
     */
    CrashableSharedLog open(Function<GroupId, StoreContext> replicas);

    /**
     * Describes how the log's files exceed the size allowed for their live entries; empty if they do not. All replicas
     * must have been opened.
     */
    Optional<String> excess();
}
