package io.raftkit.deployment;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a {@code RaftHost} offers to its ports and to the simulation, beyond its API. Thread-safe. */
public abstract class LocalHost {
    private static volatile @Nullable Function<Object, LocalHost> finder;

    protected LocalHost() {}

    /** Called once by {@code RaftHost}, whose public methods must not show this type. */
    public static void findWith(Function<Object, LocalHost> ofRaftHost) {
        finder = ofRaftHost;
    }

    public static LocalHost of(Object raftHost) {
        return Objects.requireNonNull(finder).apply(raftHost);
    }

    /** Wakes no quiet group. */
    public abstract HostFacts facts();

    /** The members with which a running replica was told to begin a group; none if it joins one. */
    public abstract List<Endpoint> firstMembers(GroupId group);

    /** Does not block, except for {@link Step.Create}: the threads of its callers share their syncs. */
    public abstract CompletableFuture<Void> run(Step step);
}
