package io.raftkit.client.access;

import io.raftkit.client.AcceptedTokens;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.spi.RiskSource;
import io.raftkit.transport.netty.wire.TransportLog;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the {@link Role} of each caller from its token: at the client port, over HTTP, and when they ask to join.
 * Thread-safe.
 */
public final class AccessPolicy implements RiskSource {
    private static final String SUPPLIER = "the supplier of tokens has failed, so the earlier tokens stay valid";

    /** The ports that take requests. */
    public enum Port {
        CLIENT,
        HTTP
    }

    private final Map<Role, Supplier<List<String>>> files;
    private final @Nullable Supplier<AcceptedTokens> code;
    private final TransportLog log;
    private final AuditLog audit;
    private volatile List<Risk> risks = List.of();

    /** The tokens that the application's supplier last returned, by role. Empty before {@link #start}. */
    private volatile Map<Role, Set<String>> fromCode = Map.of();

    /**
     * Creates a policy that accepts the tokens from files and those that the application supplies.
     *
     * @param files supplies the current tokens of each role that has a token file
     * @param code the application's supplier; null if it has none
     */
    public AccessPolicy(
            NodeId server, Map<Role, Supplier<List<String>>> files, @Nullable Supplier<AcceptedTokens> code) {
        this(files, code, new TransportLog(server + " and its clients"), new AuditLog(server));
    }

    /** Like the other constructor, but with the given logs. */
    public AccessPolicy(
            Map<Role, Supplier<List<String>>> files,
            @Nullable Supplier<AcceptedTokens> code,
            TransportLog log,
            AuditLog audit) {
        this.files = Map.copyOf(files);
        this.code = code;
        this.log = log;
        this.audit = audit;
    }

    /**
     * Returns the policy for a client port. If {@code tokens} come from {@link #applyTo}, that is the server's shared
     * policy; otherwise, it is a new policy that is already started.
     */
    public static AccessPolicy ofPort(NodeId server, @Nullable Supplier<AcceptedTokens> tokens) {
        if (tokens instanceof OfServer shared) {
            return shared.policy();
        }
        AccessPolicy own = new AccessPolicy(server, Map.of(), tokens);
        own.start();
        return own;
    }

    /**
     * Returns options with which a client port uses this policy; {@code options} itself if no tokens are configured.
     */
    public ClientPortOptions applyTo(ClientPortOptions options) {
        return needsToken() ? options.tokens(new OfServer(this)) : options;
    }

    /** Passes a server's policy through {@link ClientPortOptions}, whose public API cannot mention this class. */
    private record OfServer(AccessPolicy policy) implements Supplier<AcceptedTokens> {
        @Override
        public AcceptedTokens get() {
            throw new IllegalStateException(
                    "this supplier only carries the server's access policy, and cannot return tokens");
        }
    }

    /** Loads the application's tokens. A failure is thrown, because at startup there are no tokens to fall back on. */
    public synchronized void start() {
        if (code != null) {
            AcceptedTokens now = Objects.requireNonNull(code.get(), "the supplier of tokens has returned null");
            fromCode = Map.of(Role.READ, now.toRead(), Role.WRITE, now.toWrite(), Role.ADMINISTER, now.toAdminister());
        }
    }

    /** Reloads the application's tokens, and keeps the previous ones on failure. Call this about once a second. */
    public void refresh() {
        try {
            start();
            log.resolved(SUPPLIER);
            risks = List.of();
        } catch (RuntimeException e) {
            log.warnOnce(SUPPLIER, e.toString());
            // Omit the exception's message: it may quote a token, and the monitor role can read risks.
            risks = List.of(new Risk(Risk.Kind.CREDENTIALS, SUPPLIER + ": see the log"));
        }
        audit.reportOmitted();
    }

    public AuditLog audit() {
        return audit;
    }

    /** The tokens of exactly this role: first those from the role's file, then those that the application supplies. */
    public List<String> tokensOf(Role role) {
        return Stream.concat(
                        files.getOrDefault(role, List::of).get().stream(),
                        fromCode.getOrDefault(role, Set.of()).stream().sorted())
                .toList();
    }

    /** The highest role that a token has. At the client port, a role set in code overrides the role from a file. */
    public Optional<Role> roleOf(Port port, String token) {
        Optional<Role> inCode = port == Port.CLIENT
                ? highestRole(token, role -> fromCode.getOrDefault(role, Set.of()))
                : Optional.empty();
        Optional<Role> anywhere = highestRole(token, this::tokensOf);
        return inCode.isPresent() ? inCode : anywhere;
    }

    /** Compares the token with every accepted token, each in constant time, so that timing does not reveal a match. */
    private static Optional<Role> highestRole(String token, Function<Role, Collection<String>> tokens) {
        byte[] shown = token.strip().getBytes(StandardCharsets.UTF_8);
        Role highest = null;
        for (Role role : List.of(Role.MONITOR, Role.READ, Role.WRITE, Role.ADMINISTER)) {
            for (String accepted : tokens.apply(role)) {
                highest = MessageDigest.isEqual(shown, accepted.getBytes(StandardCharsets.UTF_8)) ? role : highest;
            }
        }
        return Optional.ofNullable(highest);
    }

    /**
     * Whether callers need a token, at every port. It depends on which token sources are configured, not on their
     * content, so revoking the last token never opens a port.
     */
    public boolean needsToken() {
        return hasClientTokens() || files.containsKey(Role.ADMINISTER);
    }

    /** Whether tokens are configured for other callers than administrators and joining nodes. */
    public boolean hasClientTokens() {
        return code != null || Stream.of(Role.MONITOR, Role.READ, Role.WRITE).anyMatch(files::containsKey);
    }

    /**
     * The role of a caller without a token; empty if a token is required.
     *
     * @param isLocal whether only this machine can reach the port
     */
    public Optional<Role> withoutToken(boolean isLocal) {
        return needsToken() ? Optional.empty() : Optional.of(isLocal ? Role.ADMINISTER : Role.WRITE);
    }

    /** Whether joining needs a token. True if any tokens are set, because a member can read and change everything. */
    public boolean needsTokenToJoin() {
        return code != null || !files.isEmpty();
    }

    public boolean hasTokensInCode() {
        return code != null;
    }

    @Override
    public List<Risk> risks() {
        return risks;
    }
}
