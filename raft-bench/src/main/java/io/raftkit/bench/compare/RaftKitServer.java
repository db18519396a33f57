package io.raftkit.bench.compare;

import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.cluster.KeyValueStateMachine;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A whole RaftKit server with default settings, a client port, HTTP and metrics. Each remote
 * client has a session. Within the leader's process, typed commands (JSON or protobuf) also use a session, but plain
 * bytes are proposed without one.
 *
 * <p>It and its subclasses use only API that the previous release has, so that {@link OtherBuild} can measure it.
 */
public class RaftKitServer implements RemoteLibrary {
    private final String name;
    private final String commands;
    private final @Nullable Supplier<TypedApplication> factory;

    /**
     * Created at first use, because every run instantiates all libraries. The clients of a process share its
     * codec.
     */
    private @Nullable TypedApplication application;

    /** Creates the variant whose commands are plain bytes. */
    public RaftKitServer() {
        this("raftkit-server", "bytes", null);
    }

    RaftKitServer(String name, String commands, @Nullable Supplier<TypedApplication> factory) {
        this.name = name;
        this.commands = commands;
        this.factory = factory;
    }

    /** Commands are records in JSON. */
    public static final class WithJson extends RaftKitServer {
        /** For {@link java.util.ServiceLoader}. */
        public WithJson() {
            super("raftkit-json", "records in JSON", RecordStore::json);
        }
    }

    /** Commands are protobuf messages. */
    public static final class WithProtobuf extends RaftKitServer {
        /** For {@link java.util.ServiceLoader}. */
        public WithProtobuf() {
            super("raftkit-protobuf", "protobuf messages", RecordStore::protobuf);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public RaftLibrary.Settings settings() {
        return new RaftKitLibrary(name, "defaults, RaftServer with metrics, " + commands).settings();
    }

    @Override
    public boolean worksWith(int clients) {
        return true;
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.LINEARIZABLE);
    }

    @Override
    public Member start(MemberConfig config) {
        return serve(config, 0);
    }

    @Override
    public Member serve(MemberConfig config, int clientPort) {
        TypedApplication typed = application();
        RaftServer server = RaftServer.builder()
                .autoInit()
                .id(RaftKitLibrary.id(config.self()).value())
                .members(RaftKitLibrary.endpoints(config).stream()
                        .map(member -> member.id() + "=" + member.address())
                        .toArray(String[]::new))
                .listen(config.host() + ":" + config.port())
                .directory(config.directory())
                .stateMachine(typed == null ? new KeyValueStateMachine() : typed.stateMachine())
                .clients(config.host() + ":" + clientPort)
                .http(config.host() + ":0")
                .start();
        RaftNode node = server.node();
        return new Embedded(
                node, typed == null ? bytes(node::propose, node, server::close) : typed.requester(node, server::close));
    }

    @Override
    public Requester connect(MemberConfig server, int clientPort) {
        RaftClient client =
                RaftClient.connect(RaftKitLibrary.id(server.self()) + "=" + server.host() + ":" + clientPort);
        TypedApplication typed = application();
        if (typed != null) {
            return typed.requester(client, client::close);
        }
        CompletableFuture<Session> session = Session.open(client);
        return bytes(command -> session.join().propose(command), client, client::close);
    }

    private @Nullable TypedApplication application() {
        if (application == null && factory != null) {
            application = factory.get();
        }
        return application;
    }

    private static Requester bytes(Function<Bytes, CompletableFuture<?>> propose, RaftAccess access, Runnable onClose) {
        return new FutureRequester(
                command -> propose.apply(Bytes.wrap(command)),
                key -> access.query(Bytes.wrap(KeyValueMap.command(key, new byte[0]))),
                onClose);
    }

    private record Embedded(RaftNode node, Requester requests) implements Member {
        @Override
        public boolean isLeader() {
            return node.status().isLeader();
        }

        @Override
        public void prepare(int keys) {
            requests.prepare(keys);
        }

        @Override
        public void submit(byte[] command, Completion completion) {
            requests.submit(command, completion);
        }

        @Override
        public void read(long key, Completion completion) {
            requests.read(key, completion);
        }

        @Override
        public void requireNoFailure() {
            LocalCluster.requireNoFailure(node);
        }

        @Override
        public void close() {
            requests.close();
        }
    }
}
