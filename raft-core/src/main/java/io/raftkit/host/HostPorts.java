package io.raftkit.host;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Transport;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The stores, transport and event loops of a host. The host closes the log, the transport and the event loops.
 *
 * @param snapshots the snapshot store of each replica; null if the host provides no default store
 * @param directory null if the host has none
 * @param loops null for the host's own threads
 */
public record HostPorts(
        SharedLog log,
        @Nullable BiFunction<GroupId, Incarnation, SnapshotStore> snapshots,
        @Nullable HostDirectory directory,
        Transport transport,
        @Nullable EventLoops loops) {}
