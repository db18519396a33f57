package io.raftkit.bench.compare;

import io.netty.channel.epoll.Epoll;
import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.cluster.KeyValueStateMachine;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.SharedCertificate;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** RaftKit with its default settings: Netty, the log on MapDB volumes, and snapshots in files. */
public class RaftKitLibrary implements RaftLibrary {
    /** Half an election timeout. */
    private static final int LEASE_MILLIS = 500;

    /** How operations reach the leader. */
    enum Way {
        /** Through the node in this process. */
        NODE,
        /** Through the node in this process, with a {@link Session} that applies each write once. */
        SESSION,
        /** Through a client that is connected with the leader over TCP, also with a session. */
        CLIENT
    }

    private final String name;
    private final String tuning;
    private final Way way;

    /** For {@link java.util.ServiceLoader}. */
    public RaftKitLibrary() {
        this("raftkit", "defaults");
    }

    /** A variant with its own name, and a few words on how it differs. */
    protected RaftKitLibrary(String name, String tuning) {
        this(name, tuning, Way.NODE);
    }

    RaftKitLibrary(String name, String tuning, Way way) {
        this.name = name;
        this.tuning = tuning;
        this.way = way;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Settings settings() {
        return new Settings(
                "RaftKit " + RaftKitVersion.current(),
                "MapDbLogStore: direct write (bypasses the page cache) and fdatasync for each batch of entries",
                "NettyTransport over TCP, " + (Epoll.isAvailable() ? "epoll" : "NIO"),
                "CRC32C of every entry, computed by the leader, verified by followers, stored on disk",
                tuning);
    }

    @Override
    public boolean hasTls() {
        return true;
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.values());
    }

    @Override
    public Member start(MemberConfig member) throws Exception {
        Adapters adapters = adapters(member);
        RaftNodeBuilder builder =
                RaftNode.builder().autoInit().id(id(member.self())).members(endpoints(member));
        Adapters.Started started = adapters.start(tune(builder), id(member.self()), member.directory());
        return new Server(started.node(), started::close, adapters.state(), member.reads());
    }

    Consistency tune(Consistency consistency) {
        return consistency;
    }

    /** False for subclasses, because their settings apply only to a standalone node. */
    @Override
    public boolean hasGroups() {
        return getClass() == RaftKitLibrary.class;
    }

    @Override
    public Host startHost(MemberConfig member, int count) throws Exception {
        List<Endpoint> endpoints = endpoints(member);
        AdapterFactory state = adapters(member).state();
        RaftHost host = RaftHost.builder()
                .id(id(member.self()))
                .address(endpoints.get(member.self()).address())
                .directory(member.directory())
                .transport(listen(member))
                .start();
        return new Host() {
            @Override
            public Member start(String group) {
                RaftNode node = host.group(group)
                        .members(endpoints)
                        .stateMachine(new KeyValueStateMachine())
                        .start();
                return new Server(node, node::close, state, member.reads());
            }

            @Override
            public void close() {
                host.close();
            }
        };
    }

    Adapters adapters(MemberConfig member) {
        Adapters shipped = Adapters.durable().withState(this::stateMachine);
        AdapterFactory netty = new AdapterFactory() {
            @Override
            public Transport transport(NodeId node, Path directory) throws IOException {
                return listen(member);
            }
        };
        return new Adapters(shipped.log(), shipped.snapshots(), netty, shipped.state());
    }

    /** Converts a command from the format of {@link KeyValueMap} to that of this variant's state machine. */
    Bytes encode(Bytes command) {
        return command;
    }

    /**
     * Creates a state machine for the commands of {@link KeyValueMap}. If it is {@link AutoCloseable}, it is
     * closed with the member.
     *
     * @param directory for a state on disk; empty at first
     */
    protected StateMachine stateMachine(Path directory) {
        return new KeyValueStateMachine();
    }

    /** Changes the settings in which a variant differs from the defaults. */
    RaftNodeBuilder tune(RaftNodeBuilder builder) {
        return builder;
    }

    private static NettyTransport listen(MemberConfig member) throws IOException {
        NettyOptions.Builder options = NettyOptions.builder();
        Path certificate = member.certificate();
        if (certificate != null) {
            options.tls(SharedCertificate.load(certificate));
        }
        return NettyTransport.listenOn(member.host(), member.port(), options.build());
    }

    static NodeId id(int number) {
        return NodeId.of("n" + (number + 1));
    }

    static List<Endpoint> endpoints(MemberConfig member) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (int port : member.ports()) {
            endpoints.add(new Endpoint(id(endpoints.size()), member.host() + ":" + port));
        }
        return endpoints;
    }

    private final class Server implements Member {
        private final RaftNode node;
        private final Runnable stop;
        private final AdapterFactory state;
        private final Consistency consistency;
        private final int leaseMillis;
        private volatile boolean isLeaseRequested;
        private final @Nullable ClientPort port;
        private final RaftAccess access;
        private final boolean hasSession;
        private @Nullable CompletableFuture<Session> session;

        Server(RaftNode node, Runnable stop, AdapterFactory state, ReadLevel level) {
            this.node = node;
            this.stop = stop;
            this.state = state;
            this.port = way == Way.CLIENT ? ClientPort.open(node, ":0") : null;
            this.access = port == null ? node : RaftClient.connect(node.id() + "=:" + port.port());
            this.hasSession = way == Way.SESSION || way == Way.CLIENT;
            this.leaseMillis = level == ReadLevel.LEASE ? LEASE_MILLIS : 0;
            this.consistency = tune(
                    switch (level) {
                        case LINEARIZABLE -> Consistency.LINEARIZABLE;
                        case LEASE -> Consistency.LEASE;
                        case LOCAL -> Consistency.LOCAL;
                    });
        }

        /**
         * Whether this node leads and is ready. For lease reads, a leader first adds the lease to the configuration,
         * and this method returns false until the configuration has it.
         */
        @Override
        public boolean isLeader() {
            NodeStatus status = node.status();
            boolean hasLease = status.configuration().leaseMillis() == leaseMillis;
            if (status.isLeader() && !hasLease && !isLeaseRequested) {
                isLeaseRequested = true;
                var _ = node.administration()
                        .changeMembership(
                                status.configuration().withLeaseMillis(leaseMillis), status.configurationIndex())
                        .whenComplete((index, failure) -> isLeaseRequested = failure == null);
            }
            return status.isLeader() && hasLease;
        }

        @Override
        public void submit(byte[] command, Completion completion) {
            var _ = propose(encode(Bytes.wrap(command))).whenComplete((result, failure) -> completion.done(failure));
        }

        private CompletableFuture<Bytes> propose(Bytes command) {
            if (!hasSession) {
                return node.propose(command);
            }
            if (session == null) {
                session = Session.open(access);
            }
            return session.join().propose(command);
        }

        @Override
        public void read(long key, Completion completion) {
            var _ = access.query(state.query(key), consistency)
                    .whenComplete((result, failure) -> completion.done(failure));
        }

        @Override
        public void requireNoFailure() {
            LocalCluster.requireNoFailure(node);
        }

        @Override
        public void close() {
            if (access instanceof RaftClient client) {
                client.close();
            }
            if (port != null) {
                port.close();
            }
            stop.run();
        }
    }
}
