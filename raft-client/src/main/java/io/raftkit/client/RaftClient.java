package io.raftkit.client;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.client.call.Balancer;
import io.raftkit.client.call.Calls;
import io.raftkit.client.call.Connections;
import io.raftkit.client.call.EventsCall;
import io.raftkit.client.call.ServerList;
import io.raftkit.client.protocol.Frame;
import io.raftkit.error.RaftException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Published;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import io.raftkit.transport.netty.wire.NettyLibrary;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Access to a cluster from a process that hosts no node. Each server must have a {@link ClientPort}.
 *
 * <pre>{@code
 * RaftClient client = RaftClient.connect("n1=host1:7100", "n2=host2:7100", "n3=host3:7100");
 * Session session = Session.open(client).get();
 * Bytes result = session.propose(command).get();
 * Bytes answer = client.query(query, Consistency.LINEARIZABLE).get();
 * }</pre>
 *
 * <p>The client connects when it is first used, follows the leader, and switches to another server when one fails. It
 * needs only some of the servers, because each forwards commands to the leader and names the other members. All methods
 * may be called from any thread.
 *
 * <p>Answers complete their futures one at a time, on a {@linkplain ClientOptions#ownCallbackThread callback thread}. A
 * dependent stage that blocks holds up that client, but no other. In such a stage, {@code get} and {@code join} on a
 * future of the same client throw {@link IllegalStateException}.
 *
 * <p>A request moves away from a server that is silent, cut off or far behind after a quarter of {@code
 * requestTimeout}, or a sixth of the shortest timeout of the client's sessions if that is less, within 0.4 to 2.5 s.
 * After a recovery of its cluster, the client closes: at once if all its servers refuse it, otherwise when no server of
 * the old cluster has answered for {@code requestTimeout}, within 2 to 10 s.
 */
public final class RaftClient implements RaftAccess, AutoCloseable {
    private final Connections connections;
    private final Calls calls;

    private RaftClient(ClientOptions options, List<Endpoint> servers) {
        this.connections = new Connections(options.settings(), servers);
        this.calls = connections.calls(GroupId.DEFAULT.value());
    }

    /**
     * Connects without TLS to servers on this host, for instance {@code n1=:7100}.
     *
     * @param servers see {@link #connect(ClientOptions, String...)}
     */
    public static RaftClient connect(String... servers) {
        return connect(ClientOptions.DEFAULTS, servers);
    }

    /**
     * Like {@link #connect(ClientOptions, List)}, and an address may lack its id. Such an address may lead to another
     * server with each connection, as that of a load balancer or a Kubernetes Service does.
     *
     * @param servers {@code id=host:port} or {@code host:port}; one string may list several, separated by commas
     */
    public static RaftClient connect(ClientOptions options, String... servers) {
        List<Endpoint> endpoints = Stream.of(servers)
                .flatMap(list -> Stream.of(list.split(",")))
                .map(server -> Balancer.parse(server.strip()))
                .toList();
        return connect(options, endpoints);
    }

    /**
     * Connects to a cluster. Names are looked up at each attempt to connect.
     *
     * @param servers the id of each node, and the address of its {@link ClientPort}
     * @throws IllegalArgumentException if there is no server
     * @throws io.raftkit.error.TransportException if the certificate is invalid, or the version of Netty does not fit
     */
    public static RaftClient connect(ClientOptions options, List<Endpoint> servers) {
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one server");
        }
        return NettyLibrary.setUp(() -> {
            NettyLibrary.tryOut();
            return new RaftClient(options, servers);
        });
    }

    /**
     * Queries the state machine. Any server can answer; the client asks the leader if it knows it. The future fails
     * with the last {@link RaftException} if no attempt succeeds within {@code requestTimeout}.
     */
    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return calls.read(query, consistency);
    }

    /**
     * The highest index in any answer to this client. With {@code Consistency.atLeast} and this index, no server
     * returns an older state than before, and none needs to contact the leader.
     */
    public long lastIndex() {
        return calls.lastIndex();
    }

    /**
     * Waits for events without a timeout. If a server no longer has them, the client asks the others before it fails.
     */
    @Override
    public CompletableFuture<List<Published>> events(long index) {
        return EventsCall.follow(calls, index, Frame.EVENTS_OF_FIRST);
    }

    @Override
    public SessionLink sessions() {
        return calls.link();
    }

    /** The servers that this client knows: the listed ones, followed by those that it has learned from the cluster. */
    public List<Endpoint> servers() {
        return ServerList.named(calls.servers().list().all());
    }

    Connections connections() {
        return connections;
    }

    /** The memory that unanswered requests hold. */
    long pendingBytes() {
        return connections.pendingBytes().get();
    }

    /** Reports the status of servers, and changes the members and the leader. */
    public RemoteAdministration administration() {
        return new RemoteAdministration(calls);
    }

    /**
     * Access to one group of {@code RaftHost}s, through the connections of this client. The client finds
     * the hosts of the group when it is first used, and keeps only its cluster id and {@code lastIndex} once it is idle
     * and unreferenced.
     *
     * <p>The client's own methods reach the group {@code default}.
     *
     * @throws IllegalArgumentException if the name is not a {@link GroupId}
     */
    public GroupClient group(String name) {
        return group(GroupId.of(name));
    }

    /** See {@link #group(String)}. */
    public GroupClient group(GroupId id) {
        return new GroupClient(id, connections.calls(id.value()));
    }

    /**
     * The groups of all hosts that answer, by name. Fails if no host answers. {@link #hosts} says which do not.
     */
    public CompletableFuture<List<GroupId>> groups() {
        return RequestFuture.map(
                hosts().reports(),
                reports -> reports.stream()
                        .flatMap(report -> report.replicas().stream())
                        .map(HostReport.Replica::group)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** Reports the replicas of all hosts, and creates, moves and removes them. */
    public RemoteHosts hosts() {
        return new RemoteHosts(connections.calls(Frame.HOST));
    }

    /** Ends all sessions and requests of this client and its groups, whose futures fail. */
    @Override
    public void close() {
        connections.close();
    }
}
