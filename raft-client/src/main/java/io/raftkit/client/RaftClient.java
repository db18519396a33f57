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
 * try (RaftClient client = RaftClient.connect("n1=:7101", "n2=:7102", "n3=:7103")) {
 *     Session session = Session.open(client).get();
 *     Bytes result = session.propose(command).get();
 *     Bytes answer = client.query(query, Consistency.LINEARIZABLE).get();
 * }
 * }</pre>
 *
 * <p>This example connects to servers on the same machine. For other machines, pass {@link ClientOptions} with
 * {@code tls(..)} or {@code plainText()}.
 *
 * <p>The client connects when it is first used, follows the leader, and switches to another server when one fails. It
 * needs only some of the servers, because each forwards commands to the leader and reports the other members. All
 * methods may be called from any thread.
 *
 * <p>Answers complete their futures one at a time, on a {@linkplain ClientOptions#ownCallbackThread callback thread}. A
 * dependent stage that blocks stalls only its own client. In such a stage, {@code get} and {@code join} on a future of
 * the same client throw {@link IllegalStateException}.
 *
 * <p>If a server is unresponsive, partitioned or far behind, its requests are retried on another server. The delay is a
 * quarter of {@code requestTimeout}, or a sixth of the shortest timeout of the client's sessions if that is less,
 * clamped to between 0.4 and 2.5 s.
 *
 * <p>Disaster recovery creates a new cluster, so a client of the old cluster closes itself: immediately if all its
 * servers refuse it, otherwise when no server of the old cluster has answered for {@code requestTimeout} (clamped to
 * between 2 and 10 s).
 *
 * <p>A request for {@code events} switches servers within 7 s. A query that a live server is executing stays at that
 * server. The client does not retry a query that timed out there, or was refused because of a backlog.
 *
 * <p>Indirect waits in a callback are not detected and deadlock: waiting through {@code allOf}, or two clients waiting
 * for each other. Cancelling a query or {@code events} also ends the request in the server.
 *
 * <p>If all servers refuse a token, queries and {@code Session.open} fail, while the commands of an open session wait.
 */
public final class RaftClient implements RaftAccess, AutoCloseable {
    private final Connections connections;
    private final Calls calls;

    private RaftClient(ClientOptions options, List<Endpoint> servers) {
        this.connections = new Connections(options.settings(), servers);
        this.calls = connections.calls(GroupId.DEFAULT.value());
    }

    /**
     * Connects without TLS to servers on this machine, for instance {@code n1=:7100}.
     *
     * @param servers see {@link #connect(ClientOptions, String...)}
     */
    public static RaftClient connect(String... servers) {
        return connect(ClientOptions.DEFAULTS, servers);
    }

    /**
     * Like {@link #connect(ClientOptions, List)}, but node ids are optional. An address without an id may reach a
     * different server on each connection, as a load balancer or a Kubernetes Service does.
     *
     * <p>Use round robin or random balancing. Least-connections balancing sends every attempt to the server with the
     * fewest connections, such as a new host. The client then reaches only that server, and those of its peers whose
     * own addresses it can dial. The groups of other hosts are unreachable, and missing from lists.
     *
     * <p>If the reachable hosts neither have a group nor announce other hosts, the client cannot tell whether the group
     * exists. Requests for it then fail with {@code UnreachableException} instead of {@code InvalidRequestException}.
     * While at least one server responds, the client backs off from 2 s to 32 s between attempts to find a missing
     * server.
     *
     * <p>Without a node id, the client sends its token to any server that has a trusted TLS certificate. If the
     * client's own certificate would also be valid as a server certificate, the server's certificate must contain the
     * host name that the client connects to.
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
     * Connects to a cluster. Host names are resolved on each connection attempt.
     *
     * @param servers the id of each node, and the address of its {@link ClientPort}
     * @throws IllegalArgumentException if there is no server
     * @throws io.raftkit.error.TransportException if the certificate is invalid, or the Netty version is incompatible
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
     * The highest log index in any answer to this client. Pass it to {@code Consistency.atLeast} for monotonic reads:
     * no server then returns an older state than the client has seen, and no server needs to contact the leader.
     */
    public long lastIndex() {
        return calls.lastIndex();
    }

    /**
     * Waits for events without a timeout. If a server no longer has them, the client asks the others before it fails.
     */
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

    /** The servers that this client knows: those passed to {@code connect}, then those learned from the cluster. */
    public List<Endpoint> servers() {
        return ServerList.named(calls.servers().list().all());
    }

    Connections connections() {
        return connections;
    }

    /** The bytes that the unanswered requests of all groups count against {@code maxPendingBytes}. */
    long pendingBytes() {
        return connections.pendingBytes().get();
    }

    /** Reports the status of servers, and changes the members and the leader. */
    public RemoteAdministration administration() {
        return new RemoteAdministration(calls);
    }

    /**
     * Access to one group of {@code RaftHost}s, through the connections of this client. The client finds the hosts of
     * the group on first use. Once a group is idle and no longer referenced, the client keeps only the group's cluster
     * id and {@code lastIndex}.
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
     * Lists the groups of all reachable hosts, sorted by name. Fails if no host answers. Use {@link #hosts} to find out
     * which hosts are unreachable.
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
