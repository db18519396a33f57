package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.RunningServer;
import io.raftkit.bench.compare.measurement.Roles;
import io.raftkit.bench.compare.measurement.Setup;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Servers, and clients in this process that are connected with the leader, or {@linkplain Setup#spread all}. */
public final class ServedCluster implements MeasuredCluster {
    private static final long TIMEOUT_SECONDS = 120;
    private static final long RETRY_MILLIS = 100;

    private final RemoteLibrary library;
    private final List<MemberConfig> configs;
    private final List<Integer> clientPorts;
    private final int clientCount;
    private final boolean spreadsClients;
    private final List<String> jvmOptions;
    private final List<RunningServer> servers = new ArrayList<>();
    private final List<ServingProcess> processes = new ArrayList<>();
    private final List<Requester> clients = new ArrayList<>();
    private int connectedWith;

    /** Starts the servers: in child processes with {@link Setup#processes}, otherwise in this one. */
    public ServedCluster(RemoteLibrary library, List<MemberConfig> configs, Setup setup) throws Exception {
        this(library, configs, setup, ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    /** Starts the servers. Child processes get {@code jvmOptions} instead of the options of this JVM. */
    public ServedCluster(RemoteLibrary library, List<MemberConfig> configs, Setup setup, List<String> jvmOptions)
            throws Exception {
        this.jvmOptions = jvmOptions;
        this.library = library;
        this.configs = configs;
        this.clientCount = library.sharesOneClient() ? 1 : setup.clients();
        this.spreadsClients = setup.spread();
        this.clientPorts = new ArrayList<>(FreePorts.onLoopback(2 * configs.size()));
        clientPorts.removeAll(configs.stream().map(MemberConfig::port).toList()); // not bound yet, so they look free
        try {
            for (MemberConfig config : configs) {
                int port = clientPorts.get(config.self());
                if (setup.processes()) {
                    ServingProcess process = new ServingProcess(library, config, port, jvmOptions);
                    servers.add(process);
                    processes.add(process);
                } else {
                    servers.add(library.serve(config, port));
                }
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    /**
     * Replaces the clients, unless they work and their server still leads. Each commits the command, so that its
     * connection and session exist before the load.
     */
    @Override
    public List<Requester> awaitRequesters(byte[] command) throws Exception {
        long end = deadline();
        for (Throwable failure = connect(command); failure != null; failure = connect(command)) {
            disconnect();
            pause(end, failure);
        }
        return List.copyOf(clients);
    }

    /** Connects all clients, and lets each commit the command. Returns the first failure, or null. */
    private @Nullable Throwable connect(byte[] command) throws Exception {
        int leader = awaitLeader();
        if (leader != connectedWith) {
            disconnect();
            connectedWith = leader;
        }
        Throwable failure = null;
        for (int i = 0; failure == null && i < clientCount; i++) {
            if (i == clients.size()) {
                try {
                    clients.add(connectTo(spreadsClients ? i % configs.size() : leader));
                } catch (ConnectException notListeningYet) {
                    return notListeningYet;
                }
            }
            failure = InProcessCluster.commit(clients.get(i), command);
        }
        return failure;
    }

    /** Where a server listens for clients, as {@code host:port}. */
    public String clientAddress(int server) {
        return configs.get(server).host() + ":" + clientPorts.get(server);
    }

    /** Opens a client of one server, which the caller must close. */
    public Requester connectTo(int server) throws Exception {
        return library.connect(configs.get(server), clientPorts.get(server));
    }

    /** The process of a server that runs. */
    public ProcessHandle process(int server) {
        return processes.get(server).handle();
    }

    /** Replaces the process of a server, and waits until it has started on its old data. */
    public void restart(int server) throws IOException {
        processes.get(server).close();
        ServingProcess process = new ServingProcess(library, configs.get(server), clientPorts.get(server), jvmOptions);
        processes.set(server, process);
        servers.set(server, process);
        process.requireNoFailure();
    }

    /** Waits until exactly one server leads, and returns its number. */
    public int awaitLeader() throws InterruptedException {
        long end = deadline();
        while (true) {
            int[] leaders = IntStream.range(0, servers.size())
                    .filter(i -> servers.get(i).isLeader())
                    .toArray();
            if (leaders.length == 1) {
                return leaders[0];
            }
            pause(end, null);
        }
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    }

    private void pause(long deadline, @Nullable Throwable cause) throws InterruptedException {
        requireNoFailure();
        if (System.nanoTime() - deadline > 0) {
            throw new IllegalStateException("no leader has served the clients within " + TIMEOUT_SECONDS + " s", cause);
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }

    @Override
    public void requireNoFailure() {
        servers.forEach(RunningServer::requireNoFailure);
    }

    @Override
    public Optional<Roles> roles(Setup setup) throws InterruptedException {
        if (!setup.processes()) {
            return Optional.empty();
        }
        List<ProcessHandle> followers =
                new ArrayList<>(processes.stream().map(ServingProcess::handle).toList());
        return Optional.of(new Roles(followers.remove(awaitLeader()), followers));
    }

    private void disconnect() {
        clients.forEach(Requester::close);
        clients.clear();
    }

    @Override
    public void close() {
        disconnect();
        servers.forEach(RunningServer::close);
    }
}
