package io.raftkit.client.port;

import io.raftkit.client.AcceptedTokens;
import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.Operation;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.ClientHandshake.Refusal;
import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.Requests;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.TransportLog;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which clients a port serves, and with which permission. Used on the event loop of the port. */
public final class ClientAuthorizer {
    private static final String SUPPLIER = "the supplier of tokens has failed, so the earlier tokens stay in force";

    private final NodeId server;
    private final TransportLog log;
    private final Right withoutTokens;
    private final @Nullable Supplier<AcceptedTokens> supplier;
    private @Nullable AcceptedTokens tokens;

    /** Passes on the failure of the supplier of tokens, because there are no earlier ones yet. */
    public ClientAuthorizer(
            NodeId server, @Nullable Supplier<AcceptedTokens> supplier, boolean isLoopbackOnly, TransportLog log) {
        this.server = server;
        this.log = log;
        this.withoutTokens = isLoopbackOnly ? Right.ADMINISTER : Right.WRITE;
        this.supplier = supplier;
        this.tokens = supplier == null ? null : supplied(supplier);
    }

    private static AcceptedTokens supplied(Supplier<AcceptedTokens> supplier) {
        return Objects.requireNonNull(supplier.get(), "the supplier of tokens has returned null");
    }

    /** Asks the supplier for the present tokens. */
    public void refresh() {
        if (supplier != null) {
            try {
                tokens = supplied(supplier);
                log.resolved(SUPPLIER);
            } catch (RuntimeException e) {
                log.warnOnce(SUPPLIER, e.toString());
            }
        }
    }

    /** The permission that this token grants. */
    Right rightOf(String token) {
        return tokens == null ? withoutTokens : rightOf(tokens, token);
    }

    /** All comparisons always run, in constant time, so that timing reveals nothing about the tokens. */
    private static Right rightOf(AcceptedTokens tokens, String shown) {
        boolean mayRead = contains(tokens.toRead(), shown);
        boolean mayWrite = contains(tokens.toWrite(), shown);
        if (contains(tokens.toAdminister(), shown)) {
            return Right.ADMINISTER;
        }
        return mayWrite ? Right.WRITE : mayRead ? Right.READ : Right.NOTHING;
    }

    private static boolean contains(Set<String> tokens, String shown) {
        byte[] bytes = Bytes.utf8(shown).toByteArray();
        boolean isFound = false;
        for (String token : tokens) {
            isFound |= MessageDigest.isEqual(Bytes.utf8(token).toByteArray(), bytes);
        }
        return isFound;
    }

    /** The one check of every request: throws {@link InvalidRequestException} unless the right allows it. */
    void authorize(Right right, Frame request) {
        if (request.kind() == Kind.COMMAND && right.compareTo(Right.WRITE) < 0) {
            throw FailureCode.NOT_ALLOWED.failure(Failure.READ_ONLY);
        }
        if (right != Right.ADMINISTER
                && Requests.operation(request)
                        .filter(Operation::isAdministrative)
                        .isPresent()) {
            throw FailureCode.NOT_ALLOWED.failure("this client may not administer the cluster: it needs the token of"
                    + " administrators, which its servers set by ClientPortOptions.tokens");
        }
    }

    /** Why a server of {@code cluster} refuses this client; empty if it is welcome. */
    Optional<Refusal> refusal(Hello hello, ClusterId cluster, @Nullable SocketAddress client) {
        refresh();
        Refusal refusal;
        if (rightOf(hello.token()) == Right.NOTHING) {
            refusal = new Refusal(
                    Remedy.RIGHT_TOKEN, hello.token().isEmpty() ? "it needs a token" : "the token is wrong");
        } else if (!hello.server().equals(server)) {
            refusal = new Refusal(Remedy.ANOTHER_SERVER, "this is " + server + ", not " + hello.server());
        } else if (!hello.cluster().equals(ClusterId.NONE)
                && !cluster.equals(ClusterId.NONE)
                && !hello.cluster().equals(cluster)) {
            refusal = new Refusal(
                    Remedy.NEW_CLIENT, server + " belongs to the cluster " + cluster + ", not to " + hello.cluster());
        } else {
            return Optional.empty();
        }
        // Each attempt comes from another port, and several clients of a host may be refused for different reasons.
        String host = client instanceof InetSocketAddress socket ? socket.getHostString() : String.valueOf(client);
        log.warnOnce("refused a client at " + host + ": " + refusal.reason(), "further attempts are not logged");
        return Optional.of(refusal);
    }
}
