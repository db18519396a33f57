package io.raftkit.client;

import io.raftkit.model.Bytes;
import io.raftkit.transport.netty.TlsOptions;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * The access rules of a {@link ClientPort}. Immutable: each method returns a changed copy.
 *
 * <p>Without tokens, every client that can connect may read and write, and clients on the same host may also administer
 * the cluster. Without TLS, the port listens on loopback only, unless {@link #plainText} allows more.
 */
public final class ClientPortOptions {
    /** No TLS, no tokens, up to 1,000 clients. */
    public static final ClientPortOptions DEFAULTS = new ClientPortOptions(null, false, Tokens.NONE, 1000);

    private static final int MIN_TOKEN_CHARACTERS = 16;

    /** A client's permission. Each includes the earlier ones. */
    enum Right {
        NOTHING,
        READ,
        WRITE,
        ADMINISTER
    }

    /** The tokens for each right. Empty if there are none; {@code toAdminister} also if no client has that right. */
    private record Tokens(String toRead, String toWrite, String toAdminister) {
        static final Tokens NONE = new Tokens("", "", "");
    }

    private final @Nullable TlsOptions tls;
    private final boolean isPlainTextAllowed;
    private final Tokens tokens;
    private final int maxConnections;

    private ClientPortOptions(@Nullable TlsOptions tls, boolean isPlainTextAllowed, Tokens tokens, int maxConnections) {
        this.tls = tls;
        this.isPlainTextAllowed = isPlainTextAllowed;
        this.tokens = tokens;
        this.maxConnections = maxConnections;
    }

    /**
     * Uses TLS. Only clients with a certificate of a trusted authority can connect; which names it contains does not
     * matter. The certificate of this server must contain its node id, as for the transport.
     */
    public ClientPortOptions tls(TlsOptions options) {
        return new ClientPortOptions(options, false, tokens, maxConnections);
    }

    /** Allows connections from other hosts without TLS, if every host of the network is trusted. */
    public ClientPortOptions plainText() {
        return new ClientPortOptions(null, true, tokens, maxConnections);
    }

    /**
     * Requires tokens: one to read, one to read and write. No client may administer the cluster.
     *
     * @throws IllegalArgumentException if one has less than 16 characters, or both are the same
     */
    public ClientPortOptions tokens(String toRead, String toWrite) {
        return with(new Tokens(checked(toRead), checked(toWrite), ""));
    }

    /**
     * Requires tokens: one to read, one to read and write, and one to do all that and change members and leader, and
     * take snapshots.
     *
     * @throws IllegalArgumentException if one has less than 16 characters, or two are the same
     */
    public ClientPortOptions tokens(String toRead, String toWrite, String toAdminister) {
        return with(new Tokens(checked(toRead), checked(toWrite), checked(toAdminister)));
    }

    private static String checked(String token) {
        if (token.length() < MIN_TOKEN_CHARACTERS) {
            throw new IllegalArgumentException("a token must have at least " + MIN_TOKEN_CHARACTERS
                    + " characters, for instance the output of 'openssl rand -hex 32'");
        }
        return token;
    }

    private ClientPortOptions with(Tokens next) {
        if (next.toRead.equals(next.toWrite)
                || next.toRead.equals(next.toAdminister)
                || next.toWrite.equals(next.toAdminister)) {
            throw new IllegalArgumentException("the tokens must differ");
        }
        return new ClientPortOptions(tls, isPlainTextAllowed, next, maxConnections);
    }

    /**
     * Limits the number of concurrent client connections.
     *
     * @param most at least 1
     */
    public ClientPortOptions maxConnections(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("maxConnections must be at least 1, not " + most);
        }
        return new ClientPortOptions(tls, isPlainTextAllowed, tokens, most);
    }

    @Nullable
    TlsOptions tls() {
        return tls;
    }

    boolean isPlainTextAllowed() {
        return isPlainTextAllowed;
    }

    int maxConnections() {
        return maxConnections;
    }

    /** The permission that this token grants. */
    Right rightOf(String shown) {
        if (tokens.equals(Tokens.NONE)) {
            return tls == null && !isPlainTextAllowed ? Right.ADMINISTER : Right.WRITE;
        }
        // All comparisons always run, in constant time, so that timing reveals nothing about the tokens.
        boolean mayRead = isToken(tokens.toRead, shown);
        boolean mayWrite = isToken(tokens.toWrite, shown);
        boolean mayAdminister = isToken(tokens.toAdminister, shown) && !shown.isEmpty();
        if (mayAdminister) {
            return Right.ADMINISTER;
        }
        return mayWrite ? Right.WRITE : mayRead ? Right.READ : Right.NOTHING;
    }

    private static boolean isToken(String expected, String shown) {
        return MessageDigest.isEqual(
                Bytes.utf8(expected).toByteArray(), Bytes.utf8(shown).toByteArray());
    }

    /** Omits the tokens. */
    @Override
    public String toString() {
        return (tls == null ? "plain text" : tls.toString())
                + (tokens.equals(Tokens.NONE) ? ", without tokens" : ", tokens");
    }
}
