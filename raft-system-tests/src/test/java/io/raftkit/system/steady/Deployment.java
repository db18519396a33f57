package io.raftkit.system.steady;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.TlsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three server processes with TLS and tokens. */
final class Deployment implements AutoCloseable {
    final List<ServerProcess> servers = new ArrayList<>();

    private final Path root;
    private final List<Endpoint> clientPorts = new ArrayList<>();

    Deployment(Path root) {
        this.root = root;
    }

    void start() throws Exception {
        writeCredentials();
        List<Endpoint> members = Stream.of("n1", "n2", "n3")
                .map(NodeId::of)
                .map(LoopbackPorts::endpoint)
                .toList();
        for (Endpoint member : members) {
            NodeId id = member.id();
            Endpoint clientPort = LoopbackPorts.endpoint(id);
            clientPorts.add(clientPort);
            List<String> flags = List.of(
                    "--id=" + id,
                    "--members=" + members.stream().map(Endpoint::toString).collect(Collectors.joining(",")),
                    "--clients=" + clientPort.address(),
                    "--http=127.0.0.1:" + LoopbackPorts.next(),
                    "--tls-cert=" + root.resolve(id + ".pem"),
                    "--tls-key=" + root.resolve(id + ".key"),
                    "--tls-trust=" + root.resolve("ca.pem"),
                    "--admin-token-file=" + root.resolve("admin.token"),
                    "--client-token-file=" + root.resolve("client.token"));
            servers.add(new ServerProcess(id, root, flags));
        }
    }

    private void writeCredentials() throws Exception {
        // A certificate that expires soon would be the cause of an alarm.
        CertificateBuilder template =
                new CertificateBuilder().ecp256().notAfter(Instant.now().plus(Duration.ofDays(365)));
        X509Bundle authority = template.copy()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(root.resolve("ca.pem"), authority.getCertificatePEM());
        for (String name : List.of("n1", "n2", "n3", "app")) {
            X509Bundle own =
                    template.copy().subject("CN=" + name).addSanDnsName(name).buildIssuedBy(authority);
            Files.writeString(root.resolve(name + ".pem"), own.getCertificatePathPEM());
            Files.writeString(root.resolve(name + ".key"), own.getPrivateKeyPEM());
        }
        for (String role : List.of("admin", "client")) {
            Files.writeString(root.resolve(role + ".token"), token(role));
        }
    }

    private static String token(String role) {
        return "the-token-of-the-" + role;
    }

    /** A new client with the role {@code admin} or {@code client}. */
    RaftClient connect(String role) {
        TlsOptions tls = TlsOptions.pem(root.resolve("app.pem"), root.resolve("app.key"), root.resolve("ca.pem"));
        return RaftClient.connect(ClientOptions.DEFAULTS.tls("app", tls).token(token(role)), clientPorts);
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::kill);
    }
}
