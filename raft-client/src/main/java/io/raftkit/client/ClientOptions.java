package io.raftkit.client;

import io.raftkit.client.call.ClientSettings;
import io.raftkit.client.call.ClientSettings.Callbacks;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Durations;
import io.raftkit.transport.netty.TlsOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How a {@link RaftClient} connects, and its limits. Immutable: each method returns a modified copy. */
public final class ClientOptions {
    /** No TLS and no token; 10 s for a query; 64 MiB of pending requests. */
    public static final ClientOptions DEFAULTS = new ClientOptions(new ClientSettings(
            NodeId.of("client"),
            null,
            false,
            new ClientSettings.FixedToken(""),
            Duration.ofSeconds(10),
            64 << 20,
            Callbacks.OWN_THREAD_IF_FEW));

    private final NodeId name;
    private final @Nullable TlsOptions tls;
    private final boolean isPlainTextAllowed;
    private final Supplier<String> token;
    private final Duration requestTimeout;
    private final long maxPendingBytes;
    private final Callbacks callbacks;

    private ClientOptions(ClientSettings settings) {
        this.name = settings.name();
        this.tls = settings.tls();
        this.isPlainTextAllowed = settings.isPlainTextAllowed();
        this.token = settings.token();
        this.requestTimeout = settings.requestTimeout();
        this.maxPendingBytes = settings.maxPendingBytes();
        this.callbacks = settings.callbacks();
    }

    /**
     * Uses TLS. The certificate of each server must name its node id.
     *
     * @param nameInCertificate a DNS name in the client's own certificate; do not use the id of a node
     */
    public ClientOptions tls(String nameInCertificate, TlsOptions options) {
        return new ClientOptions(new ClientSettings(
                NodeId.of(nameInCertificate), options, false, token, requestTimeout, maxPendingBytes, callbacks));
    }

    /** Turns TLS off, and allows connections to other machines. Use this only on a trusted network. */
    public ClientOptions plainText() {
        return new ClientOptions(
                new ClientSettings(name, null, true, token, requestTimeout, maxPendingBytes, callbacks));
    }

    /** Sets the token that the servers require, see {@link ClientPortOptions#tokens}. */
    public ClientOptions token(String shown) {
        Objects.requireNonNull(shown);
        return token(new ClientSettings.FixedToken(shown));
    }

    /**
     * Sets a token that can change while the client runs.
     *
     * @param shown is called for each attempt to connect, perhaps by several threads at once. It may block; the attempt
     *     fails if it throws or takes more than 3 s.
     */
    public ClientOptions token(Supplier<String> shown) {
        return new ClientOptions(new ClientSettings(
                name,
                tls,
                isPlainTextAllowed,
                Objects.requireNonNull(shown),
                requestTimeout,
                maxPendingBytes,
                callbacks));
    }

    /**
     * The time after which a query, or the opening of a session, fails. It covers all attempts on all servers.
     *
     * @param timeout 10 ms to 1 hour
     */
    public ClientOptions requestTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(10)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(
                    "requestTimeout must be 10 ms to 1 hour, not " + Durations.text(timeout));
        }
        return new ClientOptions(
                new ClientSettings(name, tls, isPlainTextAllowed, token, timeout, maxPendingBytes, callbacks));
    }

    /**
     * Limits the memory for unanswered requests. Further requests fail with {@code OverloadedException}. No command may
     * be longer than half of this limit.
     *
     * @param most at least 1 MiB
     */
    public ClientOptions maxPendingBytes(long most) {
        if (most < 1 << 20) {
            throw new IllegalArgumentException("maxPendingBytes must be at least 1 MiB, not " + most);
        }
        return new ClientOptions(
                new ClientSettings(name, tls, isPlainTextAllowed, token, requestTimeout, most, callbacks));
    }

    /**
     * Sets whether this client completes all its futures on one dedicated thread, so that callbacks can keep state in
     * thread-locals. By default, up to eight open clients of a process have such a thread. Further clients share
     * threads, which needs fewer threads and wake-ups.
     */
    public ClientOptions ownCallbackThread(boolean isOwn) {
        Callbacks chosen = isOwn ? Callbacks.OWN_THREAD : Callbacks.SHARED_THREADS;
        return new ClientOptions(
                new ClientSettings(name, tls, isPlainTextAllowed, token, requestTimeout, maxPendingBytes, chosen));
    }

    ClientSettings settings() {
        return new ClientSettings(name, tls, isPlainTextAllowed, token, requestTimeout, maxPendingBytes, callbacks);
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return (tls == null ? "plain text" : tls.toString()) + ", requestTimeout " + Durations.text(requestTimeout);
    }
}
