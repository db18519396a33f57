package io.raftkit.client;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.client.call.Calls;
import io.raftkit.client.call.EventsCall;
import io.raftkit.client.call.ServerList;
import io.raftkit.client.protocol.Frame;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Access to one group of {@code RaftHost}s: see {@link RaftClient#group(String)}. It offers what a {@link RaftClient}
 * offers for a cluster of standalone nodes, and stops working when that client is closed. Sessions, indexes and events
 * belong to the group.
 *
 * <p>If no host has the group, requests fail at once with {@code InvalidRequestException}, or with
 * {@code UnreachableException} if a few hosts are unreachable. After the group was recovered, restored or created
 * again, they fail with {@code NodeStoppedException}: call {@code group} again.
 */
public final class GroupClient implements RaftAccess {
    private final GroupId id;
    private final Calls calls;

    GroupClient(GroupId id, Calls calls) {
        this.id = id;
        this.calls = calls;
    }

    /** The name of the group. */
    public GroupId id() {
        return id;
    }

    /** See {@link RaftClient#read}. */
    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return calls.read(query, consistency);
    }

    /** See {@link RaftClient#lastIndex}. */
    public long lastIndex() {
        return calls.lastIndex();
    }

    /** See {@link RaftClient#events}. */
    @Override
    public CompletableFuture<List<Published>> events(long index) {
        return events(index, List.of());
    }

    @Override
    public CompletableFuture<List<Published>> events(long index, List<Bytes> prefixes) {
        return EventsCall.follow(calls, index, Frame.EVENTS_OF_FIRST, prefixes);
    }

    @Override
    public SessionLink sessions() {
        return calls.link();
    }

    /**
     * The client ports of the group's members, as last reported by a server. Until a server has answered, returns the
     * servers that were passed to {@code connect}.
     */
    public List<Endpoint> servers() {
        return ServerList.named(calls.servers().list().members());
    }

    /** Reports the status of the group's replicas, changes its members and its leader, and makes its backups. */
    public RemoteAdministration administration() {
        return new RemoteAdministration(calls);
    }

    @Override
    public String toString() {
        return "client of the group " + id;
    }
}
