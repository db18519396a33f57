package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.session.EventDispatcher;
import io.raftkit.spi.SessionLink;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The node or client of a {@link Coordination}, with the dispatcher that all its {@link EventSubscription}s share. */
record SharedEvents(RaftAccess access, EventDispatcher dispatcher) implements RaftAccess {
    SharedEvents(RaftAccess access) {
        this(access, new EventDispatcher(access.sessions(), access::events));
    }

    @Override
    public CompletableFuture<List<Published>> events(long index) {
        return access.events(index);
    }

    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return access.read(query, consistency);
    }

    @Override
    public SessionLink sessions() {
        return access.sessions();
    }
}
