package io.raftkit.typed;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Proposes commands and queries as values, each command through a {@link Session}, so that it is applied once. */
public final class TypedClient<C, Q, R> implements AutoCloseable {
    private final Protocol<C, Q, R> protocol;
    private final RaftAccess access;
    private final Session session;

    TypedClient(Protocol<C, Q, R> protocol, RaftAccess access, Session session) {
        this.protocol = protocol;
        this.access = access;
        this.session = session;
    }

    /** Proposes a command. See {@link Session#propose}. */
    public CompletableFuture<R> propose(C command) {
        return session.propose(protocol.commands().encode(command)).thenApply(protocol::result);
    }

    /**
     * Proposes a command, and gives up after a while: the exception has a handle for {@link #ask}. See {@link
     * Session#propose(Bytes, Duration)}.
     */
    public CompletableFuture<R> propose(C command, Duration maxWait) {
        return session.propose(protocol.commands().encode(command), maxWait).thenApply(protocol::result);
    }

    /** Asks for the outcome of a command that was undecided, also in another process. See {@link Session#ask}. */
    public CompletableFuture<R> ask(Bytes handle, Duration maxWait) {
        return Session.ask(access, handle, maxWait).thenApply(protocol::result);
    }

    /** Queries the state linearizably. See {@link RaftAccess#query}. */
    public CompletableFuture<R> query(Q query) {
        return query(query, Consistency.LINEARIZABLE);
    }

    /** Queries the state with the given consistency. */
    public CompletableFuture<R> query(Q query, Consistency consistency) {
        return access.query(protocol.queries().encode(query), consistency).thenApply(protocol::result);
    }

    /** Ends the session. */
    @Override
    public void close() {
        session.close();
    }
}
