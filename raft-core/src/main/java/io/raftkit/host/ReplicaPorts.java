package io.raftkit.host;

import io.raftkit.runtime.node.HostServices;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import org.jspecify.annotations.Nullable;

/** The state machine, stores, transport and event loops of one node on a host. */
public record ReplicaPorts(
        StateMachine stateMachine,
        LogStore log,
        @Nullable SnapshotStore snapshots,
        Transport transport,
        EventLoops loops,
        HostServices hosting) {}
