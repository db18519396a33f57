package io.raftkit.coordination.spring;

import io.raftkit.Administration;
import io.raftkit.RaftAccess;
import io.raftkit.StateMachines;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.coordination.Coordination;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.error.TransportException;
import io.raftkit.phrases.Log;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.StateMachine;
import io.raftkit.transport.netty.TlsOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** The node in this process, or the client of other nodes, with the {@link Coordination} that uses it. */
final class ClusterLink implements AutoCloseable {
    /** The name of the application's state machine. It is in the log, so it does not depend on a bean's name. */
    static final String APPLICATION = "application";

    /**
     * The application version that introduces the application's state machine. The state machine gets no commands
     * before all members have it, so a rolling upgrade can add it.
     */
    private static final int APPLICATION_SINCE = 1;

    private static final Log LOG = Log.of(ClusterLink.class);

    private final Coordination coordination;
    private final @Nullable RaftClient client;

    private ClusterLink(Coordination coordination, @Nullable RaftClient client) {
        this.coordination = coordination;
        this.client = client;
    }

    /**
     * Starts a node, without waiting for other members. Coordination is always the first state machine, so the
     * application can add or remove its own state machine and keep the data directory.
     *
     * @param isRemoved whether to drop any state of the application's state machine; ignored unless {@code own} is null
     * @param settings completes the builder of the server
     */
    static ClusterLink start(
            @Nullable StateMachine own,
            boolean isRemoved,
            Consumer<RaftServerBuilder> settings,
            Duration sessionTimeout) {
        try {
            RaftServerBuilder server = RaftServer.builder().settingNames(NodeProperties::nameOf);
            StateMachines machines = StateMachines.of("coordination", Coordination.stateMachine());
            if (own != null) {
                machines = machines.and(APPLICATION, own, APPLICATION_SINCE);
            } else if (isRemoved) {
                machines = machines.removed(APPLICATION);
            }
            if (own != null && !(own instanceof ReplicatedBean.Vacancy)) {
                server.node(node -> node.applicationVersion(APPLICATION_SINCE));
            }
            settings.accept(server);
            return new ClusterLink(Coordination.start(server, machines, sessionTimeout), null);
        } catch (SetupException e) {
            throw e;
        } catch (IllegalArgumentException | RaftException e) {
            throw new SetupException(e.getMessage() + adviceForTests(e), e);
        }
    }

    /** Advice for a port or directory in use. Not given in production, where instances must share their locks. */
    private static String adviceForTests(RuntimeException failure) {
        boolean mayBeInUse = failure instanceof TransportException || failure instanceof StorageException;
        return mayBeInUse && ClassUtils.isPresent("org.springframework.boot.test.context.SpringBootTest", null)
                ? ". In a @SpringBootTest, set " + SetupException.property("in-memory")
                        + "=true, because Spring keeps the nodes of earlier contexts running"
                : "";
    }

    /** Creates a client of the nodes in other processes, without waiting for a connection. */
    static ClusterLink connect(CoordinationProperties given, @Nullable TlsOptions tls) {
        if (StringUtils.hasText(given.id()) || given.statefulSet() != null) {
            throw SetupException.of(
                    "servers", "is for an application without a node: remove it, or id and stateful-set");
        }
        Set<String> unused = NodeProperties.onlyForANode(given);
        if (!unused.isEmpty()) { // only a warning: instances with and without a node may share a configuration
            LOG.warn(
                    "{} is set, so this instance has no node, and ignores {}. Remove those properties, or"
                            + " set 'id' instead of 'servers' to run a node",
                    SetupException.property("servers"),
                    unused);
        }
        ClientOptions options = clientOptions(given, tls);
        RaftClient client = SetupException.using(
                "servers", () -> RaftClient.connect(options, given.servers().toArray(String[]::new)));
        try {
            return new ClusterLink(
                    SetupException.using("session-timeout", () -> Coordination.on(client, given.sessionTimeout())),
                    client);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private static ClientOptions clientOptions(CoordinationProperties given, @Nullable TlsOptions tls) {
        ClientOptions secured;
        if (tls == null) {
            secured = given.plainText() ? ClientOptions.DEFAULTS.plainText() : ClientOptions.DEFAULTS;
        } else {
            String name = SetupException.require(given.client().name(), "client.name", "the name in its certificate");
            secured = SetupException.using("client.name", () -> ClientOptions.DEFAULTS.tls(name, tls));
        }
        String token = given.client().token();
        ClientOptions known =
                token == null ? secured : SetupException.using("client.token", () -> secured.token(token));
        Duration timeout = given.requestTimeout();
        return timeout == null ? known : SetupException.using("request-timeout", () -> known.requestTimeout(timeout));
    }

    Coordination coordination() {
        return coordination;
    }

    /** The server in this process; empty for a client. */
    Optional<RaftServer> server() {
        return client == null ? Optional.of(coordination.server()) : Optional.empty();
    }

    /** The client of other nodes; empty for a server. */
    Optional<RaftClient> client() {
        return Optional.ofNullable(client);
    }

    /** Access to the application's state machine. */
    RaftAccess application() {
        RaftAccess cluster = client == null ? coordination.server().node() : client;
        return cluster.machine(APPLICATION);
    }

    CompletableFuture<Void> confirmVersion(int version) {
        return client == null
                ? coordination.server().node().confirmVersion(version)
                : client.administration().confirmVersion(version);
    }

    Administration administration() {
        return client == null ? coordination.server().node().administration() : client.administration();
    }

    @Override
    public void close() {
        try (client) {
            coordination.close();
        }
    }
}
