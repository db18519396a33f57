package io.raftkit.deployment;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The internal interface of a {@code RaftHost} for its network ports and the simulation. Thread-safe. */
public abstract class LocalHost {
    private static volatile @Nullable Function<Object, LocalHost> finder;

    protected LocalHost() {}

    /**
     * Registers the accessor behind {@link #of}. Called once by {@code RaftHost}, whose public API must not expose this
     * type.
     */
    public static void findWith(Function<Object, LocalHost> ofRaftHost) {
        finder = ofRaftHost;
    }

    public static LocalHost of(Object raftHost) {
        return Objects.requireNonNull(finder).apply(raftHost);
    }

    /** Returns the status of the host and its replicas, without waking idle groups. */
    public abstract HostFacts facts();

    /** The initial members with which a running replica bootstraps its group; empty if it joins an existing group. */
    public abstract List<Endpoint> firstMembers(GroupId group);

    /**
     * Runs one {@link Step} of an administrative job. Only {@link Step.Create} blocks: it runs on the calling thread,
     * so that concurrent creations share syncs.
     */
    public abstract CompletableFuture<Void> run(Step step);

    /** Sets the other hosts of the server, which are asked whether they have a group before this one creates it. */
    public abstract void checkNamesAmong(List<Endpoint> hosts);
}
