package io.raftkit.consensus;

import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable state from which a server starts, and the members that the user has configured.
 *
 * @param log the state of the log store
 * @param snapshot the latest snapshot, if any
 * @param members the members as configured by the user; used to bootstrap or join a cluster
 * @param joinAs the suffrage with which this server asks to join an existing cluster; {@code members} are then the
 *     servers to ask. Null for a member of a new cluster
 * @param address where others reach this server, to be recorded by the leader; empty if that is not known
 * @param levels the feature level and application version that this server supports
 * @param beats the heartbeats that this server's host receives from other hosts
 * @param founding when this server may bootstrap a cluster
 */
public record RecoveredState(
        RecoveredLog log,
        @Nullable Snapshot snapshot,
        List<Endpoint> members,
        @Nullable Suffrage joinAs,
        String address,
        Levels levels,
        HostHeartbeats beats,
        BootstrapPolicy founding) {
    public RecoveredState {
        members = List.copyOf(members);
    }

    /** The state of a server that may bootstrap a cluster at once. */
    public RecoveredState(
            RecoveredLog log,
            @Nullable Snapshot snapshot,
            List<Endpoint> members,
            @Nullable Suffrage joinAs,
            String address,
            Levels levels,
            HostHeartbeats beats) {
        this(log, snapshot, members, joinAs, address, levels, beats, BootstrapPolicy.AT_ONCE);
    }

    /** The state of a server without a host. */
    public RecoveredState(
            RecoveredLog log,
            @Nullable Snapshot snapshot,
            List<Endpoint> members,
            @Nullable Suffrage joinAs,
            String address,
            Levels levels) {
        this(log, snapshot, members, joinAs, address, levels, HostHeartbeats.NONE);
    }

    /** The state of a server that supports only {@link Levels#NONE}. */
    public RecoveredState(
            RecoveredLog log,
            @Nullable Snapshot snapshot,
            List<Endpoint> members,
            @Nullable Suffrage joinAs,
            String address) {
        this(log, snapshot, members, joinAs, address, Levels.NONE);
    }

    /** The state of a server whose address the leader does not need to record. */
    public RecoveredState(
            RecoveredLog log, @Nullable Snapshot snapshot, List<Endpoint> members, @Nullable Suffrage joinAs) {
        this(log, snapshot, members, joinAs, "");
    }
}
