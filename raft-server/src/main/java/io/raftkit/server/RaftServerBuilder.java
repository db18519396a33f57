package io.raftkit.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.recovery.Restore;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.settings.GivenSettings;
import io.raftkit.server.settings.ServerSpec;
import io.raftkit.server.settings.Setting;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.settings.TextSources;
import io.raftkit.server.setup.Spelling;
import io.raftkit.spi.Admission;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds one {@link RaftServer}. Required: the state machine or {@link #groups}, the id, the members and the directory.
 * The client port and HTTP are off unless they have an address. If a setting is given twice, the later value wins. A
 * setting that has no effect is logged as a warning.
 *
 * <p>An address without a host, such as {@code :7100}, is on loopback. A server talks to other machines only with
 * {@link #tls} or {@link #plainText}, and serves them HTTP only with {@link #clientTokenFile} or if {@link #plainText}
 * or the setting {@code openHttp} declares them trusted.
 */
public final class RaftServerBuilder {
    private final GivenSettings given = new GivenSettings();
    private @Nullable Spelling spelling;
    private boolean isBuilt;

    RaftServerBuilder() {}

    /** The id of this node. */
    public RaftServerBuilder id(String value) {
        return parsed(Settings.ID, value);
    }

    /**
     * The initial members of the cluster, including this node, as {@code id=host:port}. Use the same list on every
     * member.
     */
    public RaftServerBuilder members(String... endpoints) {
        return with(Settings.MEMBERS, Settings.endpoints(endpoints));
    }

    /**
     * Takes the initial members and their addresses from a JSON file: {@code {"n1": {"id": "n1", "addr": "host1:7000",
     * "clients": "host1:7100", "http": ":8000"}, ...}}.
     *
     * <p>A numeric id without {@code http} gets port 8000 + id on loopback. If a connected server advertises another
     * HTTP address, the others use that instead of this default.
     */
    public RaftServerBuilder clusterFile(Path file) {
        return with(Settings.CLUSTER_FILE, file);
    }

    /**
     * Adds this node to a running cluster. Has no effect once the node is a member. The node needs an {@link #address},
     * unless the members or the cluster file list its address.
     *
     * @param known members of that cluster as {@code id=host:port}; one is enough
     */
    public RaftServerBuilder join(String... known) {
        return with(Settings.JOIN, List.of(known));
    }

    /** See {@link RaftNodeBuilder#neverBootstrap}. On a host, this also prevents new groups from bootstrapping. */
    public RaftServerBuilder neverBootstrap() {
        return with(Settings.NEVER_BOOTSTRAP, true);
    }

    /** See {@link RaftNodeBuilder#autoInit}. No effect on a host, whose groups begin when they are created. */
    public RaftServerBuilder autoInit() {
        return with(Settings.AUTO_INIT, true);
    }

    /** See {@link RaftHostBuilder#zone}. Only for a host. */
    public RaftServerBuilder zone(String name) {
        return parsed(Settings.ZONE, name);
    }

    /** The address at which the other nodes reach a node that joins. */
    public RaftServerBuilder address(String value) {
        return parsed(Settings.ADDRESS, value);
    }

    /** Where to listen for other nodes, such as {@code 0.0.0.0:7000}; default the address of this member. */
    public RaftServerBuilder listen(String value) {
        return parsed(Settings.LISTEN, value);
    }

    /**
     * The data directory of this node, which is created if necessary. It must be persistent, and not shared with
     * another node. A new directory may contain only hidden entries and entries that the file system creates, such as
     * {@code lost+found}, empty directories {@code log}, {@code state} and {@code snapshots}, and the files of your own
     * stores. It may also be the directory of a node that was built without a server, with {@code log} and
     * {@code snapshots}.
     *
     * <p>Properties files and environment files do not remove quotes or expand {@code ~} and {@code ${HOME}}. A path
     * that contains these is probably a mistake, so a server refuses to create such a directory. It still opens one
     * that exists.
     */
    public RaftServerBuilder directory(Path value) {
        return with(Settings.DIRECTORY, value);
    }

    /**
     * A single node that forgets everything when it is closed, for development and tests. It ignores the directory, the
     * members and TLS, and opens only the client port and HTTP, if they are set.
     */
    public RaftServerBuilder inMemory() {
        return with(Settings.IN_MEMORY, true);
    }

    /**
     * Records the application's name in the data directory. A server with a different name, or without one, then
     * refuses to open the directory. If no name is set, the server identifies the application by its Java packages.
     *
     * <p>A restore does not check the name.
     */
    public RaftServerBuilder applicationName(String name) {
        return parsed(Settings.APPLICATION_NAME, name);
    }

    /** The application's state machine. To combine several, see {@link io.raftkit.StateMachines}. */
    public RaftServerBuilder stateMachine(StateMachine value) {
        return with(Settings.STATE_MACHINE, value);
    }

    /**
     * An application that keeps its state on disk.
     *
     * @param open gets the subdirectory {@code state}, once the directory is locked. If its result is {@link
     *     AutoCloseable}, the server closes it after the node
     */
    public RaftServerBuilder stateOnDisk(Function<Path, ? extends StateMachine> open) {
        return with(Settings.STATE_ON_DISK, open);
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
        return with(Settings.GROUPS, setup);
    }

    /**
     * Like {@link #node}, for a server with {@link #groups}: customizes the host, for example its limits or its log.
     */
    public RaftServerBuilder host(Consumer<RaftHostBuilder> settings) {
        given.add(Settings.HOST, settings, Consumer::andThen);
        return this;
    }

    /**
     * Replaces the log in the subdirectory {@code log}. With this and {@link #snapshots}, no directory is needed. The
     * server refuses to start if its directory was used with a different log: migrate the data first, see
     * {@link RaftServer#storesIn}.
     */
    public RaftServerBuilder log(LogStore value) {
        return with(Settings.LOG, value);
    }

    /**
     * Replaces the default snapshot store, which keeps its files in the subdirectory {@code snapshots}. Unless the
     * store is a {@link io.raftkit.spi.CheckpointStore}, also set {@code localCheckpoint}: true lets a clean stop save
     * the state, unencrypted, in the server's directory.
     */
    public RaftServerBuilder snapshots(SnapshotStore value) {
        return with(Settings.SNAPSHOTS, value);
    }

    /** Replaces TCP between nodes. {@link #tls} and {@link #plainText} then concern only the clients. */
    public RaftServerBuilder transport(Transport value) {
        return with(Settings.TRANSPORT, value);
    }

    /**
     * Replaces the default, token-based rules for which nodes may join. With custom rules, the server does not
     * remove a member that was added but has not connected within an hour.
     */
    public RaftServerBuilder admission(Admission value) {
        return with(Settings.ADMISSION, value);
    }

    /**
     * The limits and timeouts of the node; default {@link RaftConfig#DEFAULTS}. A setting that was {@linkplain #set set
     * by name} is kept if {@code value} leaves that setting at its default.
     */
    public RaftServerBuilder config(RaftConfig value) {
        given.config(value);
        return this;
    }

    /** Adds a listener for the events of the node. */
    public RaftServerBuilder listener(NodeListener value) {
        given.add(
                Settings.LISTENER,
                List.of(value),
                (first, next) -> Stream.concat(first.stream(), next.stream()).toList());
        return this;
    }

    /**
     * Customizes the node's builder, for options that this builder lacks, such as the snapshot policy, event loops or
     * application version. Listeners of both builders are combined. For any other option that both have, this builder
     * wins and a warning is logged.
     */
    public RaftServerBuilder node(Consumer<RaftNodeBuilder> settings) {
        settings.accept(given.node());
        return with(Settings.NODE, given.node());
    }

    /**
     * The application's registry, which gets the meters of the node until the server is closed. By default, a server
     * with HTTP has a Prometheus registry of its own, which also measures the JVM.
     */
    public RaftServerBuilder metrics(MeterRegistry registry) {
        return with(Settings.METRICS, registry);
    }

    /** Serves {@code RaftClient}s and the command line at this address, with the server's TLS and tokens. */
    public RaftServerBuilder clients(String value) {
        return parsed(Settings.CLIENTS, value);
    }

    /**
     * Changes the options of the client port, which the server derives from its TLS settings. Tokens that you set here
     * are added to those in the token files, and protect HTTP and joining too.
     */
    public RaftServerBuilder clientOptions(UnaryOperator<ClientPortOptions> change) {
        given.changeClientOptions(change);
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
        return parsed(Settings.HTTP, value);
    }

    /**
     * The application's HTTP routes, which handle every path that is not built into the server. {@code GET} needs read
     * permission, and other methods need write permission. On a host, each group has its own routes below
     * {@code /groups/NAME}.
     *
     * @param create builds the routes; called with the node once that has started
     */
    public RaftServerBuilder routes(Function<RaftNode, RequestHandler> create) {
        return with(Settings.ROUTES, create);
    }

    /**
     * Like {@link #routes}, for the paths of a host outside {@code /groups}, such as routes that choose the group by a
     * key.
     */
    public RaftServerBuilder hostRoutes(Function<RaftHost, RequestHandler> create) {
        return with(Settings.HOST_ROUTES, create);
    }

    /** Encrypts and authenticates the connections of nodes and of the client port. */
    public RaftServerBuilder tls(TlsOptions value) {
        return with(Settings.TLS, value);
    }

    /** Declares every machine of the network trusted: the server then needs neither TLS nor a token for clients. */
    public RaftServerBuilder plainText() {
        return with(Settings.PLAIN_TEXT, true);
    }

    /**
     * The file of administrator tokens, which allow all requests and let nodes join. Callers without a token are
     * then refused at all ports. The file has one token per line, and is reloaded every second.
     */
    public RaftServerBuilder adminTokenFile(Path file) {
        return with(Settings.ADMIN_TOKEN_FILE, file);
    }

    /** The tokens that allow all requests except administration, in a file like {@link #adminTokenFile}. */
    public RaftServerBuilder clientTokenFile(Path file) {
        return with(Settings.CLIENT_TOKEN_FILE, file);
    }

    /**
     * Changes any setting of docs/reference/SETTINGS.md: {@code set("electionTimeout", "3s")}. Case, dashes, dots and
     * underscores in the name do not matter.
     *
     * @throws IllegalArgumentException if there is no such setting, or the value is malformed
     */
    public RaftServerBuilder set(String name, String value) {
        TextSources.set(given, name, value);
        return this;
    }

    /**
     * Calls {@link #set} for each property that begins with {@code raftkit.}, such as {@code raftkit.electionTimeout}.
     * A known setting also counts if that prefix has another letter case, or ends with a dash or underscore.
     *
     * @throws IllegalArgumentException as {@link #set} does, or if a file in UTF-16 was loaded in another encoding
     */
    public RaftServerBuilder properties(Properties properties) {
        TextSources.readProperties(given, properties);
        return this;
    }

    /**
     * Calls {@link #set} for each variable of the environment that begins with {@code RAFTKIT_}, such as {@code
     * RAFTKIT_ELECTION_TIMEOUT}. Ignores the variables of the command line {@code raftkit}, of the Spring starter, and
     * of a Kubernetes Service or Docker link.
     *
     * @throws IllegalArgumentException if any other such variable is unknown or empty
     */
    public RaftServerBuilder environment() {
        TextSources.readEnvironment(given, System.getenv());
        return this;
    }

    /** Calls {@link #set} for each flag of a command line: {@code --id n1 --election-timeout=3s --plain-text}. */
    public RaftServerBuilder arguments(String... arguments) {
        TextSources.readArguments(given, List.of(arguments));
        return this;
    }

    /**
     * Sets how messages spell the names of settings, for a program with its own configuration format.
     *
     * @param names turns a name such as {@code tlsCert} into what the user has to type
     */
    public RaftServerBuilder settingNames(UnaryOperator<String> names) {
        spelling = names::apply;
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
        RaftServer server = spelling().refusingAs(IllegalArgumentException::new, () -> new RaftServer(spec()));
        isBuilt = true;
        return server;
    }

    /** Creates the server and starts it: see {@link #build} and {@link RaftServer#start}. */
    public RaftServer start() {
        return build().start();
    }

    /**
     * Restores a backup into this server's empty stores, default or custom, and closes them. Then start the server with
     * a new builder and the same settings. With several {@link #members}, restore the same file on each. For a host,
     * see {@link Backups}.
     *
     * @return the first snapshot of the new cluster
     * @throws IllegalArgumentException if a setting is wrong, or the server joins, hosts groups or is in memory
     * @throws IOException if the backup is corrupt, or the stores have data or cannot be written. No server starts in
     *     the directory until a restore has succeeded; empty your own stores before you repeat it
     */
    public Snapshot restore(Path file, Backups.Progress progress) throws IOException {
        if (isBuilt) {
            throw new IllegalStateException("a builder builds or restores one server only");
        }
        ServerSpec spec = spelling().refusingAs(IllegalArgumentException::new, this::spec);
        Restore server = spec.restoring(given);
        isBuilt = true;
        return Backups.restore(file, spec.stores(), server, progress);
    }

    /**
     * The whole {@code main} method of a server: reads the {@link #arguments}, starts the server and {@linkplain
     * RaftServer#await waits} until it is stopped. For {@code --help}, it prints the settings instead. If the start is
     * refused, it prints the reason in one line and ends the JVM with exit code 1.
     */
    public void run(String... arguments) throws InterruptedException {
        ServerMain.run(this, arguments);
    }

    ServerSpec spec() {
        return ServerSpec.of(given, spelling());
    }

    private Spelling spelling() {
        return spelling == null ? given.spelling() : spelling;
    }

    private <T> RaftServerBuilder with(Setting<T> setting, T value) {
        given.put(setting, value);
        return this;
    }

    private RaftServerBuilder parsed(Setting<?> setting, String text) {
        given.parse(setting, text);
        return this;
    }
}
