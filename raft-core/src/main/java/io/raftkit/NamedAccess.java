package io.raftkit;

import io.raftkit.machines.MachinePrefix;
import io.raftkit.machines.NextEvents;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Access to one of several {@link StateMachines}. A {@link Session} adds the state machine's name prefix to commands
 * itself.
 */
final class NamedAccess implements RaftAccess {
    private final RaftAccess all;
    private final MachinePrefix address;

    NamedAccess(RaftAccess all, MachinePrefix address) {
        this.all = all;
        this.address = address;
    }

    MachinePrefix address() {
        return address;
    }

    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return all.read(address.on(query), consistency);
    }

    @Override
    public CompletableFuture<List<Published>> events(long index) {
        return events(index, List.of());
    }

    @Override
    public CompletableFuture<List<Published>> events(long index, List<Bytes> prefixes) {
        return NextEvents.after(index, prefixes, address, all.sessions());
    }

    @Override
    public RaftAccess machine(String name) {
        return new NamedAccess(all, address.then(MachinePrefix.of(name)));
    }

    @Override
    public SessionLink sessions() {
        return all.sessions();
    }
}
