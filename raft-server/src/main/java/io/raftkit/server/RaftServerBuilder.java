package io.raftkit.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Suffrage;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.spi.Admission;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds one {@link RaftServer}. Required: the state machine or {@link #groups}, the id, the members and the
 * directory. The client port and HTTP are off unless they have an address. Of two calls that concern one setting, the
 * later one counts.
 *
 * <p>An address without a host, such as {@code :7100}, is on loopback. A server talks to other hosts only with {@link
 * #tls} or {@link #plainText}, and serves them HTTP only with {@link #clientTokenFile} or if they are declared trusted.
 */
public final class RaftServerBuilder {
    static final int KEEP = 2;

    @Nullable
    NodeId id;

    List<Endpoint> members = List.of();

    @Nullable
    Path clusterFile;

    List<String> join = List.of();
    Suffrage joinAs = Suffrage.LEARNER;

    @Nullable
    HostPort address;

    @Nullable
    HostPort listen;

    @Nullable
    HostPort http;

    boolean isHttpOff;

    @Nullable
    HostPort clients;

    UnaryOperator<ClientPortOptions> clientOptions = UnaryOperator.identity();
    Duration stopTimeout = Duration.ofSeconds(10);

    @Nullable
    Path directory;

    boolean isInMemory;
    boolean allowsForeignFiles;
    String formerMachine = "";
    MapDbOptions logOptions = MapDbOptions.defaults();
    int keep = KEEP;
    SnapshotCompression compression = SnapshotCompression.NONE;

    @Nullable
    StateMachine stateMachine;

    @Nullable
    Function<Path, ? extends StateMachine> stateOnDisk;

    @Nullable
    LogStore log;

    @Nullable
    SnapshotStore snapshots;

    @Nullable
    Transport transport;

    @Nullable
    Admission admission;

    @Nullable
    MeterRegistry metrics;

    @Nullable
    Function<RaftNode, RequestHandler> routes;

    @Nullable
    Consumer<GroupBuilder> groups;

    @Nullable
    Function<RaftHost, RequestHandler> hostRoutes;

    GroupId group = GroupId.DEFAULT;
    Consumer<GroupBuilder> ofEachGroup = builder -> {};
    Consumer<RaftHostBuilder> host = builder -> {};
    final HostLimits.Builder limits = HostLimits.builder();
    boolean hasNodeSettings;
    boolean hasHostSettings;

    RaftConfig.Builder config = RaftConfig.builder();
    final NettyOptions.Builder network = NettyOptions.builder();
    final RaftNodeBuilder node = RaftNode.builder();
    final List<NodeListener> listeners = new ArrayList<>();

    @Nullable
    TlsOptions tls;

    final TlsFiles tlsFiles = new TlsFiles();
    boolean isPlainText;
    boolean isHttpOpen;
    boolean openAdmin;
    boolean openJoin;
    boolean isAnnouncedOnly;

    @Nullable
    Path adminTokenFile;

    @Nullable
    Path clientTokenFile;

    @Nullable
    Path joinTokenFile;

    private boolean hasCommandLine;
    private boolean isBuilt;

    RaftServerBuilder() {}

    /** The id of this node. */
    public RaftServerBuilder id(String value) {
        id = NodeId.of(value);
        return this;
    }

    /** The first members of the cluster, this node included, as {@code id=host:port}; the same on each. */
    public RaftServerBuilder members(String... endpoints) {
        members = Stream.of(endpoints).map(Endpoint::parse).toList();
        clusterFile = null;
        return this;
    }

    /**
     * Takes the first members and their addresses from a JSON file: {@code {"n1": {"id": "n1", "addr": "host1:7000",
     * "clients": "host1:7100", "http": ":8000"}, ...}}.
     */
    public RaftServerBuilder clusterFile(Path file) {
        clusterFile = file;
        members = List.of();
        return this;
    }

    /**
     * Adds this node to a running cluster. Has no effect once it is a member. It needs an {@link #address}, unless the
     * members or the cluster file have one for it.
     *
     * @param known members of that cluster as {@code id=host:port}; one is enough
     */
    public RaftServerBuilder join(String... known) {
        join = List.of(known);
        return this;
    }

    /** The address at which the other nodes reach a node that joins. */
    public RaftServerBuilder address(String value) {
        address = Addresses.parse(value);
        return this;
    }

    /** Where to listen for other nodes, such as {@code 0.0.0.0:7000}; default the address of this member. */
    public RaftServerBuilder listen(String value) {
        listen = Addresses.parse(value);
        return this;
    }

    /**
     * The data directory of this node alone, which is created if necessary. It must outlive the process. A new one may
     * contain only hidden entries and those of the file system, such as {@code lost+found}. It may also be the
     * directory of a node that was built without a server, with {@code log} and {@code snapshots}.
     */
    public RaftServerBuilder directory(Path value) {
        directory = value;
        return this;
    }

    /**
     * A single node that forgets everything when it is closed, for development and tests. It ignores the directory, the
     * members and TLS, and opens only the client port and HTTP, if they are set.
     */
    public RaftServerBuilder inMemory() {
        isInMemory = true;
        return this;
    }

    /** The application. To combine several, see {@link io.raftkit.StateMachines}. */
    public RaftServerBuilder stateMachine(StateMachine value) {
        stateMachine = value;
        stateOnDisk = null;
        return this;
    }

    /**
     * An application that keeps its state on disk.
     *
     * @param open gets the subdirectory {@code state}, once the directory is locked. If its result is {@link
     *     AutoCloseable}, the server closes it after the node
     */
    public RaftServerBuilder stateOnDisk(Function<Path, ? extends StateMachine> open) {
        stateOnDisk = open;
        stateMachine = null;
        return this;
    }

    /**
     * Makes the server a {@linkplain RaftServer#host host} of many groups, in place of one state machine. It starts its
     * stored groups by itself. {@link #members} or the cluster file then list the hosts that requests may name by their
     * ids; a host that is added later needs only an {@link #address}.
     *
     * @param setup gives a group its state machine by its {@linkplain GroupBuilder#id name}, or throws {@link
     *     IllegalArgumentException} to refuse it. It may change the server's settings for that group
     */
    public RaftServerBuilder groups(Consumer<GroupBuilder> setup) {
        groups = setup;
        return this;
    }

    /** Like {@link #node}, for a server with {@link #groups}: sets its limits, or another log, for instance. */
    public RaftServerBuilder host(Consumer<RaftHostBuilder> settings) {
        host = host.andThen(settings);
        hasHostSettings = true;
        return this;
    }

    /** Replaces the log in the subdirectory {@code log}. With this and {@link #snapshots}, no directory is needed. */
    public RaftServerBuilder log(LogStore value) {
        log = value;
        return this;
    }

    /** Replaces the files in the subdirectory {@code snapshots}. */
    public RaftServerBuilder snapshots(SnapshotStore value) {
        snapshots = value;
        return this;
    }

    /** Replaces TCP between nodes. {@link #tls} and {@link #plainText} then concern only the clients. */
    public RaftServerBuilder transport(Transport value) {
        transport = value;
        return this;
    }

    /** Replaces the rules for joining that follow from the tokens. An added member may then connect at any time. */
    public RaftServerBuilder admission(Admission value) {
        admission = value;
        return this;
    }

    /** All limits and timeouts of the node; default {@link RaftConfig#DEFAULTS}. */
    public RaftServerBuilder config(RaftConfig value) {
        config = value.toBuilder();
        return this;
    }

    /** Adds a listener for the events of the node. */
    public RaftServerBuilder listener(NodeListener value) {
        listeners.add(value);
        return this;
    }

    /**
     * Sets what only the builder of a node has, such as its snapshot policy, event loops or application version. For
     * all that this builder has too, this builder decides.
     */
    public RaftServerBuilder node(Consumer<RaftNodeBuilder> settings) {
        settings.accept(node);
        hasNodeSettings = true;
        return this;
    }

    /**
     * The application's registry, which gets the meters of the node until the server is closed. By default, a server
     * with HTTP has a Prometheus registry of its own, which also measures the JVM.
     */
    public RaftServerBuilder metrics(MeterRegistry registry) {
        metrics = registry;
        return this;
    }

    /** Serves {@code RaftClient}s and the command line at this address, with the server's TLS and tokens. */
    public RaftServerBuilder clients(String value) {
        clients = Addresses.parseListening(value);
        return this;
    }

    /** Changes the options of the client port, which the server derives from its TLS and tokens. */
    public RaftServerBuilder clientOptions(UnaryOperator<ClientPortOptions> change) {
        UnaryOperator<ClientPortOptions> earlier = clientOptions;
        clientOptions = options -> change.apply(earlier.apply(options));
        return this;
    }

    /**
     * Serves HTTP at this address. {@code off} switches it off even if the cluster file has an address.
     *
     * <p>Every {@code GET} also works as {@code HEAD}, and takes {@code If-None-Match} and {@code If-Match}. A {@code
     * PUT} with {@code Content-Range} is refused. Headers may have 32 KiB, and the request line 128 KiB. A client has
     * 30 s to send a request or to read an answer.
     */
    public RaftServerBuilder http(String value) {
        isHttpOff = value.equals("off");
        http = isHttpOff ? null : Addresses.parseListening(value);
        return this;
    }

    /**
     * The application's routes, which answer all paths that the server does not have, and need the clients' token. On a
     * host, each group has its own below {@code /groups/NAME}.
     *
     * @param create gets the node once it has started
     */
    public RaftServerBuilder routes(Function<RaftNode, RequestHandler> create) {
        routes = create;
        return this;
    }

    /** Like {@link #routes}, for the paths of a host outside {@code /groups}, such as those with a key. */
    public RaftServerBuilder hostRoutes(Function<RaftHost, RequestHandler> create) {
        hostRoutes = create;
        return this;
    }

    /** Encrypts and authenticates the connections of nodes and of the client port. */
    public RaftServerBuilder tls(TlsOptions value) {
        tls = value;
        tlsFiles.clear();
        return this;
    }

    /** Declares every host of the network trusted: the server then needs neither TLS nor a token for clients. */
    public RaftServerBuilder plainText() {
        isPlainText = true;
        return this;
    }

    /**
     * The tokens that allow all requests, and joining. The file has one token a line, and is read again every second.
     */
    public RaftServerBuilder adminTokenFile(Path file) {
        adminTokenFile = file;
        return this;
    }

    /** The tokens that allow all requests except administration, in a file like {@link #adminTokenFile}. */
    public RaftServerBuilder clientTokenFile(Path file) {
        clientTokenFile = file;
        return this;
    }

    /**
     * Changes any setting of docs/SETTINGS.md: {@code set("electionTimeout", "3s")}. Case, dashes, dots and underscores
     * in the name do not matter.
     *
     * @throws IllegalArgumentException if there is no such setting, or the value is malformed
     */
    public RaftServerBuilder set(String name, String value) {
        ServerSettings.set(this, name, value);
        return this;
    }

    /**
     * Calls {@link #set} for each property that begins with {@code raftkit.}, such as {@code raftkit.electionTimeout}.
     */
    public RaftServerBuilder properties(Properties properties) {
        ServerSettings.readProperties(this, properties);
        return this;
    }

    /**
     * Calls {@link #set} for each variable of the environment that begins with {@code RAFTKIT_}, such as {@code
     * RAFTKIT_ELECTION_TIMEOUT}. Unknown names are only logged, because Kubernetes sets some for each service.
     */
    public RaftServerBuilder environment() {
        ServerSettings.readEnvironment(this, System.getenv());
        return this;
    }

    /** Calls {@link #set} for each flag of a command line: {@code --id n1 --election-timeout=3s --plain-text}. */
    public RaftServerBuilder arguments(String... arguments) {
        hasCommandLine = true;
        ServerSettings.readArguments(this, List.of(arguments));
        return this;
    }

    /**
     * Creates the server without starting it. It holds the lock of its directory until it is closed.
     *
     * @throws IllegalArgumentException if a setting is missing, wrong or not safe; the message names it
     * @throws io.raftkit.error.StorageException if the directory is in use, or belongs to another node or program
     * @throws io.raftkit.error.TransportException if a port is in use
     */
    public RaftServer build() {
        if (isBuilt) {
            throw new IllegalStateException("a builder builds one server only");
        }
        Refusals refusals = refusals();
        RaftServer server = refusals.translate(() -> new RaftServer(this, refusals));
        isBuilt = true;
        return server;
    }

    /** Creates the server and starts it: see {@link #build} and {@link RaftServer#start}. */
    public RaftServer start() {
        return build().start();
    }

    Refusals refusals() {
        return new Refusals(hasCommandLine);
    }

    /** The members and addresses that follow from the settings. */
    ServerPlan plan() {
        return Plans.of(this);
    }
}
