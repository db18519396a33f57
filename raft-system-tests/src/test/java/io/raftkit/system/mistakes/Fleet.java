package io.raftkit.system.mistakes;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftHost;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.TlsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Hosts of groups on disk, in three zones, with tokens and optionally TLS. Each serves HTTP on loopback. */
final class Fleet implements AutoCloseable {
    private static final List<String> ZONES = List.of("a", "b", "c", "a", "b");

    /** One machine. */
    record Host(Endpoint endpoint, Endpoint clientPort, String zone) {
        NodeId id() {
            return endpoint.id();
        }

        @Override
        public String toString() {
            return id().value();
        }
    }

    private final Path root;
    private final @Nullable X509Bundle authority;
    private final Set<Host> listed = new LinkedHashSet<>();
    private final Set<Host> retired = new LinkedHashSet<>();
    private final Map<Host, RaftServer> running = new LinkedHashMap<>();
    private volatile Runnable atSnapshot = () -> {};
    private int machines;

    Fleet(Path root, boolean usesTls) throws Exception {
        this.root = Files.createDirectories(root);
        authority = usesTls
                ? new CertificateBuilder()
                        .ecp256()
                        .subject("CN=authority")
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned()
                : null;
        if (authority != null) {
            Files.writeString(path("ca.pem"), authority.getCertificatePEM());
        }
        certify("app");
        for (String role : List.of("admin", "client")) {
            Files.writeString(path(role + ".token"), token(role));
        }
    }

    private static String token(String role) {
        return "the-token-of-the-" + role;
    }

    private void certify(String name) {
        if (authority == null) {
            return;
        }
        try {
            X509Bundle own = new CertificateBuilder()
                    .ecp256()
                    .subject("CN=" + name)
                    .addSanDnsName(name)
                    .buildIssuedBy(authority);
            Files.writeString(path(name + ".pem"), own.getCertificatePathPEM());
            Files.writeString(path(name + ".key"), own.getPrivateKeyPEM());
        } catch (Exception e) {
            throw new AssertionError("no certificate for " + name, e);
        }
    }

    Path path(String name) {
        return root.resolve(name);
    }

    /** The hosts in the operator's list, running or not. */
    List<Host> hosts() {
        return List.copyOf(listed);
    }

    List<Host> stopped() {
        return listed.stream().filter(host -> !running.containsKey(host)).toList();
    }

    /** It is listed from its first start. */
    Host newHost(String zone) {
        NodeId id = NodeId.of("n" + ++machines);
        certify(id.value());
        return new Host(LoopbackPorts.endpoint(id), LoopbackPorts.endpoint(id), zone);
    }

    /** Stops and forgets all hosts, and starts five empty ones. */
    void startAnew() {
        close();
        listed.clear();
        retired.clear();
        ZONES.forEach(zone -> listed.add(newHost(zone)));
        hosts().forEach(this::start);
    }

    /** Does nothing if the host runs. */
    void start(Host host) {
        listed.add(host);
        retired.remove(host);
        running.computeIfAbsent(
                host,
                any -> RaftServer.builder()
                        .id(host.toString())
                        .zone(host.zone())
                        .members(listed.stream()
                                .map(each -> each.endpoint().toString())
                                .toArray(String[]::new))
                        .directory(path(host.toString()))
                        .groups(group -> group.stateMachine(new Writers.Keys(() -> atSnapshot.run())))
                        .clients(host.clientPort().address())
                        .http("127.0.0.1:" + LoopbackPorts.next())
                        .arguments(tlsFlags(host.toString()).toArray(String[]::new))
                        .adminTokenFile(path("admin.token"))
                        .clientTokenFile(path("client.token"))
                        .set("segmentBytes", "1MiB")
                        .set("maxReconnectDelay", "400ms")
                        .start());
    }

    void stop(Host host) {
        Optional.ofNullable(running.remove(host)).ifPresent(RaftServer::close);
    }

    /** Stops a host, and moves it from the list to {@code --without}. */
    void retire(Host host) {
        stop(host);
        listed.remove(host);
        retired.add(host);
    }

    /** For checks that do not depend on the survey. */
    Map<Host, RaftHost> running() {
        Map<Host, RaftHost> hosts = new LinkedHashMap<>();
        running.forEach((host, server) -> hosts.put(host, server.host()));
        return hosts;
    }

    Set<GroupId> stored(Host host) {
        return Objects.requireNonNull(running.get(host)).host().stored();
    }

    List<Host> holders(GroupId group) {
        return running.keySet().stream()
                .filter(host -> stored(host).contains(group))
                .toList();
    }

    /** Runs the action whenever a replica begins a snapshot, as for a backup. */
    void atSnapshot(Runnable action) {
        atSnapshot = action;
    }

    /** A client that may read and write. */
    RaftClient connect() {
        ClientOptions options = authority == null
                ? ClientOptions.DEFAULTS
                : ClientOptions.DEFAULTS.tls("app", TlsOptions.pem(path("app.pem"), path("app.key"), path("ca.pem")));
        return RaftClient.connect(options.token(token("client")), clientPorts());
    }

    private List<Endpoint> clientPorts() {
        return listed.stream().map(Host::clientPort).toList();
    }

    /** The options of each command. */
    Stream<String> options() {
        return Stream.concat(
                Stream.of(
                        "--client=" + names(clientPorts()),
                        "--without=" + names(retired),
                        "--token-file=" + path("admin.token")),
                tlsFlags("app"));
    }

    private Stream<String> tlsFlags(String name) {
        return authority == null
                ? Stream.empty()
                : Stream.of(
                        "--tls-cert=" + path(name + ".pem"),
                        "--tls-key=" + path(name + ".key"),
                        "--tls-trust=" + path("ca.pem"));
    }

    static String names(Collection<?> hosts) {
        return hosts.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        hosts().forEach(this::stop);
    }
}
