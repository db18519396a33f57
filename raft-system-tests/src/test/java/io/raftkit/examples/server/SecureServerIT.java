package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.examples.Main;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Three server processes that authenticate each other by certificates, and their clients by tokens. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class SecureServerIT {
    private static final String ADMIN = "an-administrators-token";
    private static final String CLIENT = "the-token-of-a-client";

    @TempDir
    private Path directory;

    private X509Bundle authority;

    @BeforeEach
    void createAuthorityAndTokens() throws Exception {
        authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(directory.resolve("ca.pem"), authority.getCertificatePEM());
        Files.writeString(directory.resolve("admin.token"), ADMIN + "\n");
        Files.writeString(directory.resolve("client.token"), CLIENT + "\n");
    }

    /** The flags for server {@code id}, with a certificate for the node id {@code node}. */
    private String[] flags(int id, String node) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + node)
                .addSanDnsName(node)
                .buildIssuedBy(authority);
        Path certificate = Files.writeString(directory.resolve(id + ".pem"), own.getCertificatePathPEM());
        Path key = Files.writeString(directory.resolve(id + ".key"), own.getPrivateKeyPEM());
        return new String[] {
            "--tls-cert", certificate.toString(),
            "--tls-key", key.toString(),
            "--tls-trust", directory.resolve("ca.pem").toString(),
            "--admin-token-file", directory.resolve("admin.token").toString(),
            "--client-token-file", directory.resolve("client.token").toString()
        };
    }

    @Test
    void clientsNeedATokenAndOnlyAdministratorsTransferLeadership() throws Exception {
        try (ServerCluster cluster = new ServerCluster(directory)) {
            for (int id = 1; id <= ServerCluster.SIZE; id++) {
                cluster.addArguments(id, flags(id, Integer.toString(id)));
            }
            cluster.useToken(CLIENT);
            cluster.startAll();
            assertThat(cluster.post(1, "/a=1").statusCode()).isEqualTo(200);
            assertThat(cluster.get(2, "/kv/a").body()).isEqualTo("1");
            assertThat(cluster.once(1, "POST", "/leader").statusCode()).isEqualTo(403);
            cluster.useToken("an invented token");
            HttpResponse<String> refusal = cluster.once(2, "GET", "/kv/a");
            assertThat(refusal.statusCode()).isEqualTo(401);
            assertThat(refusal.headers().firstValue("WWW-Authenticate")).contains("Bearer");
            cluster.useToken(ADMIN);
            cluster.administrator().transferLeadershipTo(cluster.anyFollower());
            assertThat(cluster.post(3, "/a=2").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void insecureOrWrongFlagsAreRefusedWithOneLine() throws Exception {
        Files.writeString(
                directory.resolve("cluster.json"),
                "{\"1\": {\"id\": 1, \"addr\": \"0.0.0.0:6001\", \"http\": \":"
                        + LoopbackPorts.next() + "\"},"
                        + " \"2\": {\"id\": 2, \"addr\": \":6002\"}, \"3\": {\"id\": 3, \"addr\": \":6003\"}}");
        requireRefused(
                "node 1 would listen on 0.0.0.0:6001 in plain text: give it --tls-cert, --tls-key and --tls-trust,"
                        + " or --plain-text if every host of the network is trusted");
        assertThat(directory.resolve("data")).doesNotExist();
        requireRefused("no certificate: the certificate names [7], not 1", flags(1, "7"));
    }

    private void requireRefused(String why, String... flags) {
        StringWriter errors = new StringWriter();
        CommandLine commandLine = Main.commandLine();
        commandLine.setErr(new PrintWriter(errors, true));
        List<String> arguments = new ArrayList<>(List.of(
                "server",
                "--id",
                "1",
                "--config",
                directory.resolve("cluster.json").toString(),
                "--data",
                directory.resolve("data").toString()));
        arguments.addAll(List.of(flags));
        assertThat(commandLine.execute(arguments.toArray(String[]::new))).isEqualTo(1);
        assertThat(errors.toString()).contains(why).hasLineCount(1);
    }
}
