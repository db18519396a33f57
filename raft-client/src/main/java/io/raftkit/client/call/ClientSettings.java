package io.raftkit.client.call;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.TlsOptions;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of a {@link io.raftkit.client.ClientOptions}, in a form that other packages can read. */
public record ClientSettings(
        NodeId name,
        @Nullable TlsOptions tls,
        boolean isPlainTextAllowed,
        Supplier<String> token,
        Duration requestTimeout,
        long maxPendingBytes,
        Callbacks callbacks) {

    /** Which threads complete the futures of a client, and therefore run the application's callbacks. */
    public enum Callbacks {
        OWN_THREAD,
        OWN_THREAD_IF_FEW,
        SHARED_THREADS
    }

    /** Supplies a constant token. It never blocks, so the client calls it directly instead of on another thread. */
    public static final class FixedToken implements Supplier<String> {
        private final String token;

        public FixedToken(String token) {
            this.token = token;
        }

        @Override
        public String get() {
            return token;
        }
    }
}
