package io.raftkit.examples.server;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/**
 * The flags for certificates and access tokens. The fields are never read: each flag is passed by its name to the
 * server's builder.
 */
@SuppressWarnings("UnusedVariable")
final class SecurityFlags {
    @ArgGroup(multiplicity = "0..1")
    private @Nullable Peers peers;

    @Option(
            names = "--admin-token-file",
            paramLabel = "FILE",
            description =
                    "Requests that change members or the leader, or take a snapshot, need the token in this file.")
    private @Nullable Path adminToken;

    @Option(
            names = "--client-token-file",
            paramLabel = "FILE",
            description = "All other requests need the token in this file, or the administrators'.")
    private @Nullable Path clientToken;

    @Option(
            names = "--read-token-file",
            paramLabel = "FILE",
            description = "The token in this file allows only reading.")
    private @Nullable Path readToken;

    @Option(
            names = "--monitor-token-file",
            paramLabel = "FILE",
            description = "The token in this file allows only status, metrics and the live page.")
    private @Nullable Path monitorToken;

    @Option(names = "--hash-in-tokens", description = "In token files, # does not begin a comment.")
    private boolean hashInTokens;

    @Option(
            names = "--join-token-file",
            paramLabel = "FILE",
            description = "New nodes may join with the token in this file, or with the administrators'.")
    private @Nullable Path joinToken;

    @Option(
            names = "--announced-only",
            description = "New nodes may join only after they were added with POST /members.")
    private boolean announcedOnly;

    @Option(
            names = "--open-http",
            description =
                    "Serve every host, web page and proxy without a client token. Only for networks whose hosts are"
                            + " all trusted.")
    private boolean openHttp;

    @Option(
            names = "--open-admin",
            description = "With only a client token: allow administration on loopback without any token.")
    private boolean openAdmin;

    @Option(
            names = "--open-join",
            description = "Every node that can connect may join without a token, also after its removal.")
    private boolean openJoin;

    /** How nodes authenticate each other. */
    static final class Peers {
        @ArgGroup(exclusive = false)
        private @Nullable Tls tls;

        @Option(
                names = "--plain-text",
                description =
                        "Talk to nodes on other hosts without TLS. Only for networks whose hosts are all trusted.")
        private boolean plainText;
    }

    /** The files for TLS. */
    static final class Tls {
        @Option(
                names = "--tls-cert",
                required = true,
                paramLabel = "PEM",
                description = "The certificate of this node, with its id as DNS name: DNS:1 for node 1.")
        private Path certificate = Path.of("");

        @Option(names = "--tls-key", paramLabel = "PEM", description = "Its private key. Default: in the same file.")
        private @Nullable Path key;

        @Option(
                names = "--tls-password-file",
                paramLabel = "FILE",
                description = "The password, if --tls-cert is a PKCS #12 file.")
        private @Nullable Path password;

        @Option(
                names = "--tls-trust",
                required = true,
                paramLabel = "PEM",
                description = "The authorities that sign nodes' certificates. All files are reloaded when they change.")
        private Path trust = Path.of("");

        @Option(
                names = "--tls-client-trust",
                paramLabel = "PEM",
                description = "The authorities that sign clients' certificates, which then cannot pass as members.")
        private @Nullable Path clientTrust;

        @Option(names = "--https", description = "HTTP uses TLS too.")
        private boolean https;
    }
}
